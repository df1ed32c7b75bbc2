/** Tests whether root@% can log in with the password in the mounted Secret. */
import { connect } from 'node:net';
import { ROOT_CHECK_ADDRESS } from '../../../api/operator-account-names.ts';
import { SECRET_KEY, USER_ROOT_KEY } from '../../../api/secret-keys-and-values.ts';
import type { RootLogin } from '../../../mysql/agent-protocol/root-login-result-codec.ts';
import { serverError } from '../../../mysql/sql/classify-errors.ts';
import { Session } from '../../../mysql/sql/session.ts';
import type { RootPort } from '../../tasks/accounts/check-root-login.ts';
import { readLine } from '../pod-local-file-io.ts';
import type { PodContext } from '../shared-dependencies.ts';

const COUNTERS =
  "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_alter_user', 'Com_create_user', 'Com_drop_user', 'Com_rename_user', 'Com_set_password')";
const ROOT_ACCOUNTS = "SELECT COUNT(*) FROM mysql.user WHERE User = 'root' AND Host = '%'";

/** The timeout of the test login. */
const TIMEOUT_MS = 10_000;
const LOOPBACK = '127.0.0.1';

/**
 * Maps the error number of the test login to its outcome. The server checks the database after the password,
 * so an error about the database means that the password was accepted.
 */
const OUTCOMES: Readonly<Record<number, RootLogin>> = {
  1044: 'ok', // ER_DBACCESS_DENIED_ERROR
  1049: 'ok', // ER_BAD_DB_ERROR
  1102: 'ok', // ER_WRONG_DB_NAME
  1045: 'denied', // ER_ACCESS_DENIED_ERROR
  1862: 'denied', // ER_MUST_CHANGE_PASSWORD_LOGIN
  3118: 'denied', // ER_ACCOUNT_HAS_BEEN_LOCKED
};

export const rootLoginPort = ({ server, sqlPort, folders: { credentials } }: PodContext): RootPort => ({
  accountStatements: async () =>
    (await server.rows(COUNTERS)).reduce((sum, { Value }) => sum + Number(Value), 0),
  async tryRoot(signal) {
    if ((await server.inSession(signal, (sql) => sql.value(ROOT_ACCOUNTS))) === '0') return 'missing';
    try {
      const session = await Session.login({
        // Connect over TCP, because the socket would log in as root@localhost. The stream is created here
        // because the driver ignores its own option for the source address.
        host: LOOPBACK,
        stream: () => connect({ host: LOOPBACK, port: sqlPort, localAddress: ROOT_CHECK_ADDRESS }),
        // The server is in this pod, so its certificate is not verified. The empty list keeps Node from
        // loading the public CAs into memory.
        ssl: { ca: [], rejectUnauthorized: false },
        user: 'root',
        password: readLine(credentials, USER_ROOT_KEY) || readLine(credentials, SECRET_KEY.root),
        // A database name cannot end in a space. So the server checks the password and then refuses the
        // database, and no root session ever begins.
        database: 'none ',
        timeout: TIMEOUT_MS,
        signal,
      });
      session.close();
      return 'ok';
    } catch (error) {
      const outcome = OUTCOMES[serverError(error) ?? 0];
      if (!outcome) throw error;
      return outcome;
    }
  },
});

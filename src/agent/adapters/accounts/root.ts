/** Logs in as root@% with the password of the Secret. */
import { connect } from 'node:net';
import { ROOT_CHECK_ADDRESS } from '../../../api/accounts.ts';
import { SECRET_KEY, USER_ROOT_KEY } from '../../../api/secrets.ts';
import type { RootLogin } from '../../../mysql/protocol/root.ts';
import { serverError } from '../../../mysql/sql/failure.ts';
import { Session } from '../../../mysql/sql/session.ts';
import type { RootPort } from '../../tasks/accounts/root.ts';
import { readLine } from '../files.ts';
import type { Pod } from '../pod.ts';

const COUNTERS =
  "SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_alter_user', 'Com_create_user', 'Com_drop_user', 'Com_rename_user', 'Com_set_password')";
const ROOT_ACCOUNTS = "SELECT COUNT(*) FROM mysql.user WHERE User = 'root' AND Host = '%'";

/** Milliseconds. */
const TIMEOUT = 10_000;
const LOOPBACK = '127.0.0.1';

/** By the server's error. It checks the database after the password. */
const OUTCOMES: Readonly<Record<number, RootLogin>> = {
  1044: 'ok', // ER_DBACCESS_DENIED_ERROR
  1049: 'ok', // ER_BAD_DB_ERROR
  1102: 'ok', // ER_WRONG_DB_NAME
  1045: 'denied', // ER_ACCESS_DENIED_ERROR
  1862: 'denied', // ER_MUST_CHANGE_PASSWORD_LOGIN
  3118: 'denied', // ER_ACCOUNT_HAS_BEEN_LOCKED
};

export const rootPort = ({ server, sqlPort, folders: { credentials } }: Pod): RootPort => ({
  accountStatements: async () =>
    (await server.rows(COUNTERS)).reduce((sum, { Value }) => sum + Number(Value), 0),
  async tryRoot(signal) {
    if ((await server.inSession(signal, (sql) => sql.value(ROOT_ACCOUNTS))) === '0') return 'missing';
    try {
      const session = await Session.login({
        // over TCP, as the socket leads to root@localhost. The driver ignores its own option for the source address
        host: LOOPBACK,
        stream: () => connect({ host: LOOPBACK, port: sqlPort, localAddress: ROOT_CHECK_ADDRESS }),
        // it is this pod's own server. Without a list of CAs, Node would load the public ones into memory
        ssl: { ca: [], rejectUnauthorized: false },
        user: 'root',
        password: readLine(credentials, USER_ROOT_KEY) || readLine(credentials, SECRET_KEY.root),
        // it cannot exist, so no session begins
        database: 'none ',
        timeout: TIMEOUT,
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

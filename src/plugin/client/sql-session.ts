/**
 * An SQL session on a member, made by running the mysql client in its pod through `kubectl exec`. Statements
 * and results are binary strings (latin1, one character per byte), because a dump need not be valid in any
 * encoding.
 */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { conditionOf, type Mysql } from '../../api/mysql.ts';
import { OUT_OF_DIGESTS } from '../../mysql/checksum/prepare-session.ts';
import { unescapedField } from '../../mysql/sql/cli-escaping.ts';
import { CLIENT_PREAMBLE } from '../../mysql/sql/session-init-sql.ts';
import { CommandError, type Kubectl, type PodProcess } from './kubectl.ts';

/**
 * The connection options for mysql and mysqldump. The account uses socket authentication, so no password is
 * sent.
 */
export const LOGIN_OPTIONS: readonly string[] = [
  '--no-defaults',
  '--user=mysql',
  '--socket=/var/run/mysqld/mysqld.sock',
  '--default-character-set=utf8mb4',
  '--max-allowed-packet=1G',
];

/**
 * A command prefix that runs the mysql client through client.sh, which can connect even when max_connections
 * is reached.
 *
 * Legacy (pods of ab5f151): Pods of that release lack client.sh, so `kubectl mysql connect` runs the mysql
 * client directly.
 */
export const CLIENT_WRAPPER: readonly string[] = [
  'bash',
  '-c',
  '[ -e "$0" ] || exec "$@"; exec bash "$0" "$@"',
  '/var/run/mysqld/scripts/client.sh',
];

const IDLE_TIMEOUT_SECONDS = 604_800;
const PLUGIN_SQL_OPTION = `--init-command=${CLIENT_PREAMBLE}, wait_timeout = ${IDLE_TIMEOUT_SECONDS}`;
/**
 * The client option for a session that runs the user's own statements. It lifts the limits on time and rows,
 * but otherwise keeps the server's settings, which the plugin's other sessions override.
 */
export const USER_SQL_OPTION = `--init-command=SET wait_timeout = ${IDLE_TIMEOUT_SECONDS}, max_execution_time = 0, sql_select_limit = 18446744073709551615`;

export const toBinary = (text: string): string => Buffer.from(text).toString('latin1');
export const toText = (binary: string): string => Buffer.from(binary, 'latin1').toString();

export function primaryOf(kubectl: Kubectl, { metadata: { name }, status }: Mysql): string {
  if (status?.primary) return status.primary;
  const isUnknown = conditionOf(status, 'Available')?.status === 'Unknown';
  const finding = isUnknown
    ? `The operator cannot tell which member of ${name} is the primary`
    : `${name} has no primary`;
  throw new CommandError(`${finding}. To see why: ${kubectl.typed(`kubectl mysql status ${name}`)}`);
}

interface Pending {
  readonly onLine: (line: string) => void;
  readonly resolve: () => void;
  readonly reject: (error: CommandError) => void;
}

export class SqlSession {
  readonly pod: string;
  readonly #client: PodProcess;
  readonly #token = randomBytes(6).toString('hex');
  readonly #delimiter = `~${this.#token}~`;
  readonly #pending: Pending[] = [];
  #failure: CommandError | undefined;

  constructor(kubectl: Kubectl, pod: string, options: readonly string[] = []) {
    this.pod = pod;
    this.#client = kubectl.exec(pod, [
      'mysql',
      ...LOGIN_OPTIONS,
      ...['--batch', '--skip-column-names', '--unbuffered', '--quick', '--skip-reconnect', '--comments'],
      // Binary mode preserves NUL and CR LF, and disables client commands such as `system`.
      '--binary-mode',
      '--local-infile=0',
      ...(options.includes(USER_SQL_OPTION) ? [] : [PLUGIN_SQL_OPTION]),
      `--delimiter=${this.#delimiter}`,
      ...options,
    ]);
    createInterface(this.#client.stdout.setEncoding('latin1')).on('line', (line) => {
      if (line === this.#token) this.#pending.shift()?.resolve();
      else this.#pending[0]?.onLine(line);
    });
    void this.#client.ended.then((exitError) => {
      // Drop the client's line number, which refers to the text that was sent and not to the user's file.
      const [, code, why] = /^(ERROR.*?) at line \d+(: .*)/ms.exec(exitError?.message ?? '') ?? [];
      this.#failure = new CommandError(
        code ? `${code}${why}` : `no connection to ${pod}${exitError ? `: ${exitError.message}` : ''}`,
      );
      for (const { reject } of this.#pending.splice(0)) reject(this.#failure);
    });
  }

  /**
   * Opens a session whose statements are not recorded in performance_schema's digest table, which has a fixed
   * size and would fill up with statements on many tables. If the server refuses to turn the recording off,
   * an ordinary session is returned.
   */
  static async outOfDigests(kubectl: Kubectl, pod: string, options?: readonly string[]): Promise<SqlSession> {
    const session = new SqlSession(kubectl, pod, options);
    return session.run(OUT_OF_DIGESTS).then(
      () => session,
      () => new SqlSession(kubectl, pod, options),
    );
  }

  /**
   * Sends `sql`, and resolves when the server has executed it. Concurrent calls run in order. The first error
   * ends the session.
   */
  run(sql: string, onLine: Pending['onLine'] = () => undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failure) return reject(this.#failure);
      this.#pending.push({ onLine, resolve, reject });
      const end = this.#delimiter;
      // If `sql` leaves a quote or comment open, this SQL comment closes it. The result is then a syntax
      // error, where the client would otherwise wait for more input forever.
      const closing = `# '${end} "${end} \`${end} */${end}`;
      this.#client.stdin.write(`${sql}${end}\nSELECT '${this.#token}' ${closing}\nLIMIT 1${end}\n`, 'latin1');
    });
  }

  async rows(sql: string): Promise<string[][]> {
    const rows: string[][] = [];
    await this.run(sql, (line) => rows.push(line.split('\t').map(unescapedField)));
    return rows;
  }

  /**
   * Runs `sql` and returns its error, or undefined if it succeeded. The session must have the option
   * `--force`, so that the client survives errors.
   */
  async errorOf(sql: string): Promise<{ readonly errno: number; readonly message: string } | undefined> {
    const [[, errno, message = ''] = []] = await this.rows(`${sql}${this.#delimiter}\nSHOW ERRORS LIMIT 1`);
    return errno ? { errno: Number(errno), message } : undefined;
  }

  async value(sql: string): Promise<string> {
    return (await this.rows(sql))[0]?.[0] ?? '';
  }

  close(): Promise<void> {
    return this.#client.stop();
  }
}

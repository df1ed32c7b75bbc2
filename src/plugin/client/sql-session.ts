/**
 * One connection to a member: the mysql client in its pod, through `kubectl exec`.
 * SQL and results are binary strings (latin1, a character per byte), because a dump need not be valid in any encoding.
 */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { conditionOf, type Mysql } from '../../api/mysql.ts';
import { OUT_OF_DIGESTS } from '../../mysql/checksum/query.ts';
import { unescapedField } from '../../mysql/sql/client-text.ts';
import { CLIENT_PREAMBLE } from '../../mysql/sql/preamble.ts';
import { CommandError, type Kubectl, type Running } from './kubectl.ts';

/** The server knows this account by the socket, so no password travels. */
export const LOGIN: readonly string[] = [
  '--no-defaults',
  '--user=mysql',
  '--socket=/var/run/mysqld/mysqld.sock',
  '--default-character-set=utf8mb4',
  '--max-allowed-packet=1G',
];

/** Goes before the client's command. The script gets in without a free connection; pods of earlier releases lack it. */
export const EVEN_IF_CROWDED: readonly string[] = [
  'bash',
  '-c',
  '[ -e "$0" ] || exec "$@"; exec bash "$0" "$@"',
  '/var/run/mysqld/scripts/client.sh',
];

const IDLE_TIMEOUT_SECONDS = 604_800;
const FOR_OUR_SQL = `--init-command=${CLIENT_PREAMBLE}, wait_timeout = ${IDLE_TIMEOUT_SECONDS}`;
/** The option for a session that runs a user's statements: it keeps the server's settings, and has no preamble. */
export const FOR_USERS_SQL = `--init-command=SET wait_timeout = ${IDLE_TIMEOUT_SECONDS}, max_execution_time = 0, sql_select_limit = 18446744073709551615`;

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
  readonly #client: Running;
  readonly #token = randomBytes(6).toString('hex');
  readonly #delimiter = `~${this.#token}~`;
  readonly #pending: Pending[] = [];
  #failure: CommandError | undefined;

  constructor(kubectl: Kubectl, pod: string, options: readonly string[] = []) {
    this.pod = pod;
    this.#client = kubectl.exec(pod, [
      'mysql',
      ...LOGIN,
      ...['--batch', '--skip-column-names', '--unbuffered', '--quick', '--skip-reconnect', '--comments'],
      // keeps NUL and CR LF as they are, and turns off commands of the client such as `system`
      '--binary-mode',
      '--local-infile=0',
      ...(options.includes(FOR_USERS_SQL) ? [] : [FOR_OUR_SQL]),
      `--delimiter=${this.#delimiter}`,
      ...options,
    ]);
    createInterface(this.#client.stdout.setEncoding('latin1')).on('line', (line) => {
      if (line === this.#token) this.#pending.shift()?.resolve();
      else this.#pending[0]?.onLine(line);
    });
    void this.#client.ended.then((trouble) => {
      // the client's line number counts what was sent, which is not the user's file
      const [, code, why] = /^(ERROR.*?) at line \d+(: .*)/ms.exec(trouble?.message ?? '') ?? [];
      this.#failure = new CommandError(
        code ? `${code}${why}` : `no connection to ${pod}${trouble ? `: ${trouble.message}` : ''}`,
      );
      for (const { reject } of this.#pending.splice(0)) reject(this.#failure);
    });
  }

  /** For statements on many tables. A refusal ends the client, so then another one goes without. */
  static async outOfDigests(kubectl: Kubectl, pod: string, options?: readonly string[]): Promise<SqlSession> {
    const session = new SqlSession(kubectl, pod, options);
    return session.run(OUT_OF_DIGESTS).then(
      () => session,
      () => new SqlSession(kubectl, pod, options),
    );
  }

  /** Resolves when the server has confirmed it. Calls may overlap and run in order. The first error ends the session. */
  run(sql: string, onLine: Pending['onLine'] = () => undefined): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#failure) return reject(this.#failure);
      this.#pending.push({ onLine, resolve, reject });
      const end = this.#delimiter;
      // If the client takes a quote or comment of `sql` to be still open, this comment closes it: a syntax error instead of an endless wait
      const closing = `# '${end} "${end} \`${end} */${end}`;
      this.#client.stdin.write(`${sql}${end}\nSELECT '${this.#token}' ${closing}\nLIMIT 1${end}\n`, 'latin1');
    });
  }

  async rows(sql: string): Promise<string[][]> {
    const rows: string[][] = [];
    await this.run(sql, (line) => rows.push(line.split('\t').map(unescapedField)));
    return rows;
  }

  /** For a session with `--force`, which outlives errors. Undefined: the statement has succeeded. */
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

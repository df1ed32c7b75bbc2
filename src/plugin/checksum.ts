/**
 * `kubectl mysql checksum`: compares the rows of all members, and writes nothing. A table is first read without a lock. If the results differ, a write
 * may be on its way, so it is read again from snapshots that all members take while the primary holds back writes to it.
 */
import type { Mysql } from '../api/mysql.ts';
import { type Kubectl, Trouble } from './kubectl.ts';
import { counted, withProgress } from './progress.ts';
import { backquoted, primaryOf, SqlSession, SYSTEM_SCHEMAS, toBinary, toText } from './sql-session.ts';
import { table as layout } from './text.ts';

interface Table {
  readonly schema: string;
  readonly name: string;
}

/** Without `rows` and `checksum`, the member lacks the table. */
interface Sum {
  readonly member: string;
  readonly rows?: number;
  readonly checksum?: string;
}

export interface Comparison {
  readonly members: readonly string[];
  readonly equal: number;
  readonly different: readonly { readonly table: string; readonly members: readonly Sum[] }[];
  readonly notCompared: readonly { readonly name: string; readonly reason: string }[];
}

/** Seconds for each step during which writers wait: getting the lock, and the secondaries' catching up. */
const LOCKED_WAIT = 2;
const UNLOCKED_WAIT = 60;
const ATTEMPTS = 3;
const SETUP = `SET sql_mode = 'NO_BACKSLASH_ESCAPES', time_zone = '+00:00', sql_big_selects = ON, lock_wait_timeout = ${UNLOCKED_WAIT};
  SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ`;

const literal = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const quotedName = ({ schema, name }: Table): string => `${backquoted(schema)}.${backquoted(name)}`;
const agree = (sums: readonly Sum[]): boolean =>
  new Set(sums.map((sum) => `${sum.rows} ${sum.checksum}`)).size === 1;

const columnsOf = (session: SqlSession, { schema, name }: Table): Promise<string[][]> =>
  session.rows(`SELECT COLUMN_NAME, DATA_TYPE FROM information_schema.COLUMNS
    WHERE TABLE_SCHEMA = ${literal(schema)} AND TABLE_NAME = ${literal(name)} ORDER BY ORDINAL_POSITION`);

/** Not CHECKSUM TABLE, whose result depends on the row format. */
async function sumOf(session: SqlSession, table: Table, columns: readonly string[][]): Promise<Sum> {
  if (columns.length === 0) return { member: session.pod };
  // as text, a FLOAT has only six digits
  const values = columns.map(
    ([name = '', type]) =>
      `IFNULL(CRC32(CAST(${backquoted(name)}${type === 'float' ? ' + 0e0' : ''} AS BINARY)), -1)`,
  );
  const row = `CAST(CONV(LEFT(SHA2(CONCAT_WS(',', ${values.join(', ')}), 256), 15), 16, 10) AS UNSIGNED)`;
  const [[rows, sum = ''] = []] = await session.rows(
    `SELECT COUNT(*), IFNULL(SUM(${row}), 0) FROM ${quotedName(table)}`,
  );
  return {
    member: session.pod,
    rows: Number(rows),
    checksum: BigInt.asUintN(64, BigInt(sum)).toString(16).padStart(16, '0'),
  };
}

class Connections {
  /** A second connection to the primary, because starting a transaction releases table locks. */
  readonly #locker: SqlSession;
  /** The primary first. */
  readonly #readers: readonly SqlSession[];

  constructor(kubectl: Kubectl, primary: string, secondaries: readonly string[]) {
    this.#locker = new SqlSession(kubectl, primary);
    this.#readers = [primary, ...secondaries].map((pod) => new SqlSession(kubectl, pod));
  }

  async open(): Promise<void> {
    await Promise.all([this.#locker, ...this.#readers].map((session) => session.run(SETUP)));
    await this.#catchUp(UNLOCKED_WAIT);
  }

  async close(): Promise<void> {
    await Promise.all([this.#locker, ...this.#readers].map((session) => session.close()));
  }

  /** Those that any member has. */
  async tables(database: string | undefined): Promise<readonly Table[]> {
    const chosen = database ? `= ${literal(toBinary(database))}` : `NOT IN (${SYSTEM_SCHEMAS.map(literal)})`;
    const lists = await this.#each((session) =>
      session.rows(`SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES
        WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA ${chosen} ORDER BY 1, 2`),
    );
    const tables = lists.flat().map(([schema = '', name = '']) => ({ schema, name }));
    return [...new Map(tables.map((table) => [quotedName(table), table])).values()];
  }

  async sums(table: Table): Promise<readonly Sum[]> {
    const unlocked = await this.#each(async (session) =>
      sumOf(session, table, await columnsOf(session, table)),
    );
    if (agree(unlocked)) return unlocked;
    const columns = await this.#snapshot(table);
    const sums = await this.#each((session, index) => sumOf(session, table, columns[index] ?? []));
    await this.#each((session) => session.run('COMMIT'));
    return sums;
  }

  /** Starts transactions that have all seen the same writes to the table. Resolves with its columns on each member. */
  async #snapshot(table: Table): Promise<string[][][]> {
    await this.#catchUp(UNLOCKED_WAIT);
    const exists = (await columnsOf(this.#locker, table)).length > 0;
    const [lock, unlock] = exists
      ? [`LOCK TABLES ${quotedName(table)} READ`, 'UNLOCK TABLES']
      : ['LOCK INSTANCE FOR BACKUP', 'UNLOCK INSTANCE'];
    // wait_timeout frees the writers if this program is suspended or cut off
    await this.#locker.run(
      `SET @idle = @@wait_timeout, wait_timeout = 5, lock_wait_timeout = ${LOCKED_WAIT}; ${lock}`,
    );
    await this.#catchUp(LOCKED_WAIT);
    const columns = await this.#each(async (session) => {
      const found = await columnsOf(session, table);
      // the read takes a metadata lock, which keeps DDL out until the commit
      if (found.length > 0)
        await session.run(
          `START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SELECT 1 FROM ${quotedName(table)} LIMIT 1`,
        );
      return found;
    });
    const readOnly = await this.#locker.value(
      `SELECT @@super_read_only; ${unlock}; SET wait_timeout = @idle`,
    );
    if (readOnly !== '0') throw new Trouble(`${this.#locker.pod} is no longer the primary`);
    if (!exists && columns[0]?.length) throw new Trouble('it is being created and dropped');
    return columns;
  }

  async #catchUp(seconds: number): Promise<void> {
    const executed = await this.#locker.value('SELECT @@GLOBAL.gtid_executed');
    await this.#each(async (session) => {
      if (
        (await session.value(`SELECT WAIT_FOR_EXECUTED_GTID_SET(${literal(executed)}, ${seconds})`)) !== '0'
      )
        throw new Trouble(`${session.pod} is more than ${seconds} s behind the primary`);
    });
  }

  #each<T>(ask: (session: SqlSession, index: number) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#readers.map(ask));
  }
}

export async function compareMembers(kubectl: Kubectl, mysql: Mysql, database?: string): Promise<Comparison> {
  if (database && SYSTEM_SCHEMAS.includes(database))
    throw new Trouble(`--database: ${database} is a system schema, in which members may differ`);
  const primary = primaryOf(kubectl, mysql);
  const others = (mysql.status?.members ?? []).filter(({ name }) => name !== primary);
  const secondaries = others.filter(({ state }) => state === 'ONLINE').map(({ name }) => name);
  const result = {
    members: [primary, ...secondaries],
    equal: 0,
    different: [] as Comparison['different'][number][],
    notCompared: others
      .filter(({ state }) => state !== 'ONLINE')
      .map(({ name, state }) => ({ name, reason: `it is ${state}` })),
  };
  if (secondaries.length === 0) return result;

  let connections = new Connections(kubectl, primary, secondaries);
  async function compare(table: Table, attempt = 1): Promise<void> {
    const name = toText(`${table.schema}.${table.name}`);
    try {
      const members = await connections.sums(table);
      if (agree(members)) result.equal += 1;
      else result.different.push({ table: name, members });
    } catch (error) {
      if (!(error instanceof Trouble)) throw error;
      await connections.close();
      connections = new Connections(kubectl, primary, secondaries);
      await connections.open();
      if (attempt < ATTEMPTS) return compare(table, attempt + 1);
      const isBusy = error.message.startsWith('ERROR 1205');
      result.notCompared.push({
        name,
        reason: isBusy ? 'a long transaction holds a lock on it' : error.message,
      });
    }
  }
  let progress = 'Waiting for the secondaries';
  await withProgress(
    () => progress,
    async () => {
      await connections.open();
      const tables = await connections.tables(database);
      if (database && tables.length === 0)
        throw new Trouble(`--database: no member has a table in ${database}`);
      for (const [index, table] of tables.entries()) {
        progress = `Comparing table ${index + 1} of ${tables.length}`;
        await compare(table);
      }
    },
  ).finally(() => connections.close());
  return result;
}

export function describeComparison({ members, equal, different, notCompared }: Comparison): string {
  const rows = different.flatMap(({ table, members: sums }) =>
    sums.map(({ member, rows: count, checksum }) => [
      table,
      member,
      `${count ?? '-'}`,
      checksum ?? 'no such table',
    ]),
  );
  return [
    ...(rows.length > 0 ? [layout([['TABLE', 'MEMBER', 'ROWS', 'CHECKSUM'], ...rows])] : []),
    ...notCompared.map(({ name, reason }) => `${name} was not compared: ${reason}`),
    members.length > 1
      ? `${counted(equal, 'table')} equal and ${different.length} different on ${members.join(', ')}.`
      : `There is no member to compare ${members[0]} with.`,
  ].join('\n');
}

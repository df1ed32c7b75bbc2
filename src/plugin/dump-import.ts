/** `kubectl mysql import`: checks a dump, then loads it into the primary. */
import type { Mysql } from '../api/mysql.ts';
import { LateKeys } from './dump-keys.ts';
import { KEY_ADVICE, Loader } from './dump-load.ts';
import { Notes } from './dump-notes.ts';
import { DumpReader } from './dump-read.ts';
import { isSystemSchema, Rewriter, refuseUnsafe } from './dump-rewrite.ts';
import { asTrouble, openSource, type Source } from './dump-source.ts';
import { type Kubectl, Trouble } from './kubectl.ts';
import { counted, size, withProgress } from './progress.ts';
import { backquoted, primaryOf, SqlSession, toBinary, toText } from './sql-session.ts';

class Import {
  readonly notes = new Notes();
  bytes = 0;
  statements = 0;
  /** Set once the server may have been changed. */
  loader: Loader | undefined;
  readonly #keys = new LateKeys();
  readonly #database: string | undefined;
  #total = 0;

  constructor(database: string | undefined) {
    this.#database = database && toBinary(database);
  }

  progress(): string {
    if (!this.loader) return `Checking the dump: ${size(this.bytes)}`;
    const share = this.#total
      ? ` of ${size(this.#total)} (${Math.floor((100 * this.bytes) / this.#total)}%)`
      : '';
    return `Importing: ${size(this.bytes)}${share}, line ${this.loader.line}`;
  }

  /** A dump drops tables before it fills them, so what can be known is found out first. */
  async check(source: Source): Promise<void> {
    for await (const statement of new DumpReader(this.#database).statements(this.#counting(source))) {
      refuseUnsafe(statement, this.#database);
      this.#keys.see(statement);
    }
    this.#total = this.bytes;
  }

  async load(source: Source, session: SqlSession, { spec: { users = [] } }: Mysql): Promise<void> {
    const database = this.#database;
    await this.#requireKeys(session);
    const accounts = (await session.rows('SELECT User, Host FROM mysql.user')).map((row) => row.join('@'));
    await session.run(
      "SET sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''), sql_safe_updates = OFF, max_error_count = 65535",
    );
    const rewriter = new Rewriter({ database, accounts, users }, this.#keys, this.notes);
    const loader = new Loader(session, this.notes);
    this.loader = loader;
    const statements = new DumpReader(database).statements(this.#counting(source), (comment) =>
      rewriter.comment(comment),
    );
    let unselected = database && backquoted(database);
    try {
      for await (const statement of statements) {
        const sent = [...rewriter.rewrite(statement)];
        // not earlier: the dump may create the database itself, with its character set
        if (unselected && statement.kind !== 'set' && statement.kind !== 'database' && sent.length > 0) {
          sent.unshift(`CREATE DATABASE IF NOT EXISTS ${unselected}`, `USE ${unselected}`);
          unselected = undefined;
        }
        for (const sql of sent) await loader.send(sql, statement);
        if (sent.length > 0) this.statements += 1;
      }
    } finally {
      // an error of the server is earlier in the file than one of the reader
      await loader.drain();
    }
    await loader.requireCommitted();
  }

  async #requireKeys(session: SqlSession): Promise<void> {
    const tables = [...this.#keys.keyless.values()];
    if (tables.length === 0) return;
    const needsKeys = await session.value(`SELECT
      EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE') AND NOT
      EXISTS (SELECT 1 FROM performance_schema.session_variables WHERE VARIABLE_NAME = 'sql_generate_invisible_primary_key' AND VARIABLE_VALUE = 'ON')`);
    if (needsKeys === '1')
      throw new Trouble(`there are rows but no primary key in ${toText(tables.join(', '))}.\n${KEY_ADVICE}`);
  }

  async *#counting(source: Source): AsyncIterable<Buffer> {
    this.bytes = 0;
    for await (const chunk of source.read()) {
      this.bytes += chunk.length;
      yield chunk;
    }
  }
}

/** Resolves with the report for the user. */
export async function importDump(
  kubectl: Kubectl,
  mysql: Mysql,
  path: string,
  database?: string,
): Promise<string> {
  if (database && isSystemSchema(database))
    throw new Trouble(`--database: ${database} is a system schema, choose another`);
  const pod = primaryOf(kubectl, mysql);
  const run = new Import(database);
  let source: Source | undefined;
  let session: SqlSession | undefined;
  try {
    await withProgress(
      () => run.progress(),
      async () => {
        source = await openSource(path);
        if (source.isRepeatable) await run.check(source);
        session = new SqlSession(kubectl, pod, ['--show-warnings']);
        await run.load(source, session, mysql);
      },
    );
  } catch (cause) {
    const error = asTrouble(cause);
    if (!(error instanceof Trouble)) throw error;
    const outcome = run.loader
      ? 'The import is incomplete. What it has committed stays.'
      : 'Nothing was imported.';
    const failure = `${path === '-' ? 'standard input' : path}: ${error.message}`;
    throw new Trouble([...run.notes.lines(run.loader?.line), failure, outcome].join('\n'), { cause });
  } finally {
    await session?.close();
    await source?.close();
  }
  return [
    ...run.notes.lines(),
    `Imported ${counted(run.statements, 'statement')} (${size(run.bytes)}) into ${pod}.`,
  ].join('\n');
}

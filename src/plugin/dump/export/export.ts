/**
 * `kubectl mysql export`: dumps databases with mysqldump. It runs on the primary, because a secondary's dump
 * would show all scheduled events as disabled.
 */
import { createWriteStream, existsSync, renameSync, rmSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { Mysql } from '../../../api/mysql.ts';
import { compareVersions } from '../../../mysql/dialect-for-version.ts';
import { quoteTable, SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { lockTimeoutFor } from '../../../mysql/sql/lock-timeouts.ts';
import { NO_LIMITS, NO_SLOW_LOG } from '../../../mysql/sql/session-init-sql.ts';
import { CommandError, type Kubectl, type PodProcess } from '../../client/kubectl.ts';
import { formatBytes, withProgress } from '../../client/progress.ts';
import { LOGIN_OPTIONS, primaryOf, SqlSession, toBinary, toText } from '../../client/sql-session.ts';
import { asCommandError } from '../parse/open-input.ts';
import { replacedTable, type Tablespaces, tablespacesOf } from './detect-renames.ts';
import { type ExportedTable, inexactColumns, isLossyInMysqldump, tablesOf } from './lossy-columns.ts';
import { type RowOptions, rowOptionsOf, unsupportedOptionsMessage } from './parse-mysqldump-options.ts';
import { cutAtRows, ROW_CLIENT, WITHOUT_ROWS, withRows } from './write-exact-inserts.ts';

export interface Selection {
  readonly database: string | undefined;
  readonly tables: readonly string[];
  /** The user's options for mysqldump. */
  readonly options: readonly string[];
}

/** The number of bytes at the end of a dump that is sure to include its "Dump completed" line. */
const TAIL_BYTES = 100;

class Export {
  bytes = 0;
  /** A warning for each column with values that the dump does not reproduce exactly. */
  inexact: readonly string[] = [];
  readonly #kubectl: Kubectl;
  #session: SqlSession;
  readonly #selection: Selection;
  readonly #rowOptions: RowOptions;
  readonly #programs: PodProcess[] = [];

  constructor(kubectl: Kubectl, pod: string, selection: Selection, rowOptions: RowOptions) {
    this.#kubectl = kubectl;
    this.#session = new SqlSession(kubectl, pod);
    this.#selection = selection;
    this.#rowOptions = rowOptions;
  }

  /**
   * Yields the dump, but holds back its "Dump completed" line until all checks have passed. A program that
   * reads the dump from a pipe sees no exit code, so it relies on that line.
   */
  async *chunks(): AsyncIterable<Buffer> {
    let held = Buffer.alloc(0);
    for await (const chunk of this.#dump()) {
      this.bytes += chunk.length;
      const both = Buffer.concat([held, chunk]);
      const lastLine = Math.max(both.lastIndexOf('\n', -2) + 1, both.length - TAIL_BYTES);
      held = both.subarray(lastLine);
      yield both.subarray(0, lastLine);
    }
    yield held;
  }

  async stop(): Promise<void> {
    await Promise.all([this.#session.close(), ...this.#programs.map((program) => program.stop())]);
  }

  async *#dump(): AsyncIterable<Buffer> {
    const { database, tables: names, options: userOptions } = this.#selection;
    const options = this.#rowOptions;
    await this.#session.rows(`SET ${lockTimeoutFor('exportTables')}`);
    const all = options.hasRows ? await tablesOf(this.#session, database, names) : [];
    const tables = all.filter((table) => !options.ignored.includes(toText(`${table.schema}.${table.name}`)));
    this.inexact = await inexactColumns(this.#session, tables, options);
    const tablespaces = tables.length > 0 ? await tablespacesOf(this.#session) : undefined;
    if (options.foreign.length > 0 || !tables.some(isLossyInMysqldump)) yield* this.#mysqldump(userOptions);
    else {
      const dumpWithoutRows = await buffer(this.#mysqldump([...userOptions, WITHOUT_ROWS]));
      if (JSON.stringify(await tablesOf(this.#session, database, names)) !== JSON.stringify(all))
        throw new CommandError('tables were created, altered or dropped during the export: export again');
      const parts = await cutAtRows(dumpWithoutRows, database && toBinary(database), all);
      yield* withRows(this.#start(ROW_CLIENT), parts, options);
    }
    if (tablespaces) await this.#demandSameTables(tables, tablespaces);
  }

  async #demandSameTables(tables: readonly ExportedTable[], before: Tablespaces): Promise<void> {
    // Reconnect, because the session may have been dropped while it was idle during a long dump.
    await this.#session.close();
    this.#session = new SqlSession(this.#kubectl, this.#session.pod);
    const replaced = replacedTable(tables, before, await tablespacesOf(this.#session));
    if (replaced)
      throw new CommandError(
        `another table was renamed to ${toText(quoteTable(replaced))} during the export: export again`,
      );
  }

  async *#mysqldump(options: readonly string[]): AsyncIterable<Buffer> {
    const { database, tables } = this.#selection;
    const dump = this.#start([
      'mysqldump',
      ...LOGIN_OPTIONS,
      ...['--single-transaction', '--set-gtid-purged=OFF', '--no-tablespaces', '--hex-blob'],
      ...(tables.length > 0 ? [] : ['--routines', '--events']),
      ...(await this.#withoutLimits()),
      ...options,
      // Comments must stay on, because the final "Dump completed" comment proves that the dump is complete.
      '--comments',
      ...(database ? ['--', database, ...tables] : ['--databases', '--', ...(await this.#databases())]),
    ]);
    let tail = '';
    for await (const chunk of dump.stdout as AsyncIterable<Buffer>) {
      tail = (tail + chunk.subarray(-TAIL_BYTES).toString('latin1')).slice(-TAIL_BYTES);
      yield chunk;
    }
    const exitError = await dump.ended;
    if (exitError) throw exitError;
    // Check the last line, because kubectl can exit with 0 after its connection was cut.
    if (!/\n(-- Dump completed.*|<\/mysqldump>)\n$/.test(tail))
      throw new CommandError(`the output of mysqldump on ${this.#session.pod} ended early`);
  }

  /**
   * Returns the options that free mysqldump from sql_select_limit, under which it silently omits rows and
   * tables. Before 8.4 there is no such option, so this throws CommandError if the limit is set.
   */
  async #withoutLimits(): Promise<readonly string[]> {
    const [[version = '', isLimited] = []] = await this.#session.rows(
      'SELECT @@version, @@global.sql_select_limit < @@session.sql_select_limit',
    );
    if (compareVersions(version, '8.4.0') >= 0) return [`--init-command=SET ${NO_LIMITS}, ${NO_SLOW_LOG}`];
    if (isLimited !== '1') return [];
    throw new CommandError(
      `mysqldump ${version} would omit the rows beyond sql_select_limit: unset that variable, and export again`,
    );
  }

  async #databases(): Promise<readonly string[]> {
    const own = (await this.#session.rows('SHOW DATABASES'))
      .flat()
      .filter((name) => !SYSTEM_SCHEMAS.includes(name));
    if (own.length === 0) throw new CommandError(`${this.#session.pod} has no database to export`);
    return own.map(toText);
  }

  #start(command: readonly string[]): PodProcess {
    const program = this.#kubectl.exec(this.#session.pod, command);
    this.#programs.push(program);
    return program;
  }
}

/** Writes to a temporary file and renames it to `path`, so that `path` never holds a partial dump. */
async function writeAtomically(path: string, write: (file: Writable) => Promise<void>): Promise<void> {
  const partial = `${path}.${process.pid}.partial`;
  const interrupted = (signal: NodeJS.Signals): void => {
    rmSync(partial, { force: true });
    process.kill(process.pid, signal);
  };
  process.once('SIGINT', interrupted).once('SIGTERM', interrupted);
  try {
    await write(createWriteStream(partial, { flags: 'wx', mode: 0o600, flush: true }));
    renameSync(partial, path);
  } finally {
    process.off('SIGINT', interrupted).off('SIGTERM', interrupted);
    rmSync(partial, { force: true });
  }
}

/** Exports to the file `path`, or to standard output if `path` is `-`. Resolves with a summary to print. */
export async function exportDump(
  kubectl: Kubectl,
  mysql: Mysql,
  path: string,
  selection: Selection,
): Promise<string> {
  if (selection.tables.length > 0 && !selection.database) throw new CommandError('--table needs --database');
  const rowOptions = rowOptionsOf(selection.options);
  const refusal = unsupportedOptionsMessage(rowOptions);
  if (refusal) throw new CommandError(refusal);
  if (path !== '-' && existsSync(path))
    throw new CommandError(`${path} exists: remove it, or choose another name`);
  const pod = primaryOf(kubectl, mysql);
  const run = new Export(kubectl, pod, selection, rowOptions);
  const whole = run.chunks();
  try {
    await withProgress(
      () => `Exporting: ${formatBytes(run.bytes)}`,
      () =>
        path === '-'
          ? pipeline(whole, process.stdout, { end: false })
          : writeAtomically(path, (file) =>
              /\.gz$/i.test(path) ? pipeline(whole, createGzip(), file) : pipeline(whole, file),
            ),
    );
  } catch (cause) {
    const error = asCommandError(cause);
    if (!(error instanceof CommandError)) throw error;
    throw new CommandError(
      `${error.message}\n${path === '-' ? 'The export is incomplete.' : `${path} was not written.`}`,
      { cause },
    );
  } finally {
    await run.stop();
  }
  return [...run.inexact, `Exported ${formatBytes(run.bytes)} of SQL from ${pod}.`].join('\n');
}

/** `kubectl mysql import`: checks a dump, then loads it into the primary. */

import type { Mysql } from '../../../api/mysql.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { countWithNoun } from '../../../util/count-with-noun.ts';
import { CommandError, type Kubectl } from '../../client/kubectl.ts';
import { formatBytes, withProgress } from '../../client/progress.ts';
import { primaryOf, SqlSession, toBinary, USER_SQL_OPTION } from '../../client/sql-session.ts';
import { DumpReader, type Statement } from '../parse/classify-statements.ts';
import { asCommandError, type DumpInput, openDumpInput } from '../parse/open-input.ts';
import { PART_BYTES } from '../parse/split-statements.ts';
import { ImportMessages } from './collect-messages.ts';
import { answered, DryRun } from './dry-run.ts';
import { KEY_ADVICE } from './error-advice.ts';
import { GeneratedIds } from './find-generated-ids.ts';
import { KeysAddedAfterRows } from './find-keys-added-after-rows.ts';
import { describeTarget, type ImportTarget } from './inspect-server.ts';
import { CounterKeeper } from './keep-counters.ts';
import { type PlannedSplit, SplitPlanner } from './plan-splits.ts';
import { serverTables } from './read-server-tables.ts';
import { type Destination, isSystemSchema, Rewriter, refuseUnreadable } from './rewrite.ts';
import { StatementSender } from './send-statements.ts';
import { TransactionSplitter } from './split-transactions.ts';
import { type CounterStore, StoredCounters } from './stored-counters.ts';
import { TrialRun } from './validate-on-server.ts';

/**
 * The session settings of an import. The last one allows foreign keys that refer to part of a key. MySQL 8.4
 * refuses to create them by default, but still enforces them as older versions do.
 */
const SETTINGS = `SET sql_mode = REPLACE(@@sql_mode, 'NO_BACKSLASH_ESCAPES', ''), sql_safe_updates = OFF, max_error_count = 65535
  /*!80400 , restrict_fk_on_non_standard_key = OFF */`;

/**
 * True if the statement may write without going through the binary log. The operator detects such writes in
 * performance_schema's statement digests, so the import's session must then be recorded there.
 */
const mayBeUnlogged = ({ kind, sql }: Statement): boolean =>
  (kind === 'other' || kind === 'alter table') &&
  sql.is(/^\s*(CALL|EXECUTE)\b|\bIMPORT\b[^;]*\bTABLESPACE\b/i);

/** The server that an import writes to. */
type Target = ImportTarget & { readonly counters: CounterStore };
type Wanted = Pick<Destination, 'users' | 'keepsDefiners'> & { readonly splitsTransactions: boolean };

class Import {
  readonly messages = new ImportMessages();
  bytes = 0;
  statements = 0;
  /**
   * True if the dump may write without binary logging. The import's statements must then be recorded in
   * performance_schema's digests, where the operator looks for such writes. `survey` sets this field.
   */
  needsDigests = false;
  /** The loader, which exists once loading has begun. Until then, the server is unchanged. */
  loader: StatementSender | undefined;
  readonly #keys = new KeysAddedAfterRows();
  readonly #generatedIds = new GeneratedIds();
  readonly #database: string | undefined;
  #total = 0;
  #splits: readonly PlannedSplit[] = [];

  constructor(database: string | undefined) {
    this.#database = database && toBinary(database);
  }

  progress(): string {
    if (!this.loader) return `Checking the dump: ${formatBytes(this.bytes)}`;
    const share = this.#total
      ? ` of ${formatBytes(this.#total)} (${Math.floor((100 * this.bytes) / this.#total)}%)`
      : '';
    return `Importing: ${formatBytes(this.bytes)}${share}, line ${this.loader.line}`;
  }

  /**
   * Reads the dump once without the server, to verify that it is complete and to find keys that it adds after
   * the rows.
   */
  async survey(source: DumpInput): Promise<void> {
    const reader = new DumpReader(this.#database, 4 * PART_BYTES);
    for await (const statement of reader.statements(this.#counting(source))) {
      refuseUnreadable(statement);
      this.#keys.see(statement);
      this.#generatedIds.see(statement);
      this.needsDigests ||= mayBeUnlogged(statement);
    }
    this.#total = this.bytes;
  }

  /**
   * Does a dry run, and throws a CommandError that lists all problems. A dump drops tables before it refills
   * them, so problems must be found before loading. `session` needs `--force`, so that it survives errors.
   */
  async check(source: DumpInput, session: SqlSession, target: Target, wanted: Wanted): Promise<void> {
    const database = this.#database;
    const obstacles = new ImportMessages();
    for (const { table, line } of target.needsKeys ? this.#keys.keyless.values() : [])
      obstacles.add(`there are rows but no primary key in ${table}. ${KEY_ADVICE}`, line);
    await session.run(SETTINGS);
    const rewriter = new Rewriter({ ...target, ...wanted, database }, this.#keys, new ImportMessages());
    const tables = serverTables((query) => answered(session.rows(query)));
    const planner = new SplitPlanner(target, tables, obstacles, wanted.splitsTransactions);
    const counters = await CounterKeeper.create(target.counters, target);
    await new DryRun(
      { ...target, database },
      rewriter,
      new TrialRun(session),
      obstacles,
      planner,
      counters,
    ).run(new DumpReader(database, target.longest).statements(this.#counting(source)));
    this.#splits = planner.plan;
    const lines = obstacles.lines();
    if (lines.length > 0)
      throw new CommandError(
        (lines.length > 1 ? [`${lines.length} obstacles:`, ...lines] : lines).join('\n'),
      );
  }

  /** Loads the dump, and closes `session`, whose locks could block the statements that restore counters. */
  async load(source: DumpInput, session: SqlSession, target: Target, wanted: Wanted): Promise<void> {
    const counters = await CounterKeeper.create(target.counters, target);
    try {
      await this.#load(source, session, target, wanted, counters).finally(() => session.close());
    } catch (error) {
      // If this fails too, the counters are still saved, and the next import restores them.
      await counters.restore().catch(() => undefined);
      throw error;
    }
    await counters.finish(this.messages);
  }

  async #load(
    source: DumpInput,
    session: SqlSession,
    target: Target,
    wanted: Wanted,
    counters: CounterKeeper,
  ): Promise<void> {
    const database = this.#database;
    await session.run(SETTINGS);
    const rewriter = new Rewriter({ ...target, ...wanted, database }, this.#keys, this.messages);
    const loader = new StatementSender(session, this.messages, target.transactionLimitBytes);
    const splitter = new TransactionSplitter(this.#splits, target, this.messages);
    this.loader = loader;
    const statements = new DumpReader(database, target.longest).statements(
      this.#counting(source),
      (comment) => rewriter.comment(comment),
    );
    let unselected = database && quoteName(database);
    try {
      for await (const statement of statements) {
        const sent = [...rewriter.rewrite(statement)];
        // Create the --database as late as possible, because the dump may create it with its own character
        // set.
        if (unselected && statement.kind !== 'set' && statement.kind !== 'database' && sent.length > 0) {
          sent.unshift(`CREATE DATABASE IF NOT EXISTS ${unselected}`, `USE ${unselected}`);
          unselected = undefined;
        }
        await this.#send(sent, statement, splitter, loader, counters);
      }
    } finally {
      // A pending server error takes precedence over a parse error, because it comes from an earlier line.
      await loader.drain();
    }
    await loader.requireCommitted();
  }

  /** Sends the statements that `statement` was rewritten to. */
  async #send(
    sent: readonly string[],
    statement: Statement,
    splitter: TransactionSplitter,
    loader: StatementSender,
    counters: CounterKeeper,
  ): Promise<void> {
    const own = sent.at(-1);
    if (own === undefined) return;
    for (const sql of sent.slice(0, -1)) await loader.send(sql, statement);
    const send = async (last: Statement): Promise<void> => {
      for (const sql of splitter.split(last)) await loader.send(sql, statement);
    };
    const rewritten = { ...statement, sql: statement.sql.with(own) };
    if (statement.kind === 'rows') await send(rewritten);
    else await counters.run(rewritten, this.#generatedIds.mayBeIn(statement), loader, send);
    if (!statement.part || statement.part === 'last') this.statements += 1;
  }

  async *#counting(source: DumpInput): AsyncIterable<Buffer> {
    this.bytes = 0;
    for await (const chunk of source.read()) {
      this.bytes += chunk.length;
      yield chunk;
    }
  }
}

/** Imports the file `path`, or standard input if `path` is `-`. Resolves with a summary to print. */
export async function importDump(
  kubectl: Kubectl,
  mysql: Mysql,
  path: string,
  database?: string,
  { keepsDefiners = false, splitsTransactions = false } = {},
): Promise<string> {
  if (database && isSystemSchema(database))
    throw new CommandError(`--database: ${database} is a system schema, choose another`);
  const pod = primaryOf(kubectl, mysql);
  const run = new Import(database);
  let source: DumpInput | undefined;
  let session: SqlSession | undefined;
  let own: SqlSession | undefined;
  try {
    await withProgress(
      () => run.progress(),
      async () => {
        source = await openDumpInput(path);
        await run.survey(source);
        const options = [USER_SQL_OPTION, '--show-warnings'];
        session = run.needsDigests
          ? new SqlSession(kubectl, pod, options)
          : await SqlSession.outOfDigests(kubectl, pod, options);
        own = await SqlSession.outOfDigests(kubectl, pod);
        const target = { ...(await describeTarget(own)), counters: new StoredCounters(own) };
        const wanted = { users: mysql.spec.users ?? [], keepsDefiners, splitsTransactions };
        const probing = await SqlSession.outOfDigests(kubectl, pod, [
          USER_SQL_OPTION,
          '--force',
          '--database=performance_schema',
        ]);
        await run.check(source, probing, target, wanted).finally(() => probing.close());
        await run.load(source, session, target, wanted);
      },
    );
  } catch (cause) {
    const error = asCommandError(cause);
    if (!(error instanceof CommandError)) throw error;
    const outcome = run.loader
      ? 'The import is incomplete. What it has committed stays.'
      : 'Nothing was imported.';
    const failure = `${path === '-' ? 'standard input' : path}: ${error.message}`;
    throw new CommandError([...run.messages.lines(run.loader?.line), failure, outcome].join('\n'), { cause });
  } finally {
    await session?.close();
    await own?.close();
    await source?.close();
  }
  return [
    ...run.messages.lines(),
    `Imported ${countWithNoun(run.statements, 'statement')} (${formatBytes(run.bytes)}) into ${pod}.`,
  ].join('\n');
}

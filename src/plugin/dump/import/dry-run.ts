/**
 * The dry run of an import. It goes through the dump without writing, and collects every problem that would
 * stop the import.
 */

import { withTimeout } from '../../../util/with-timeout.ts';
import { CommandError } from '../../client/kubectl.ts';
import type { Statement } from '../parse/classify-statements.ts';
import { pattern } from '../parse/search-outside-quotes.ts';
import { DumpLineError } from '../parse/split-statements.ts';
import { missingFeatures, type ServerFeatures } from './check-server-features.ts';
import type { ImportMessages } from './collect-messages.ts';
import { ADVICE } from './error-advice.ts';
import type { CounterKeeper } from './keep-counters.ts';
import type { ForeignKey } from './match-foreign-key.ts';
import type { SplitPlanner } from './plan-splits.ts';
import { ReferringKeys, rejectionsOf, type ServerForeignKeys } from './referring-keys.ts';
import { isSystemSchema, type Rewriter } from './rewrite.ts';
import { programKind } from './rewrite-routine-types-and-engines.ts';
import { RowCounts } from './track-row-counts.ts';
import { SchemaObjectTracker, type ServerObjects } from './track-schema-objects.ts';
import { refusalsOf } from './unsupported-statements.ts';
import type { ServerError, TrialRun } from './validate-on-server.ts';

export interface DryRunServer extends ServerObjects, ServerFeatures, ServerForeignKeys {
  /** The server's SQL keywords, in lower case. */
  readonly keywords: ReadonlySet<string>;
}

/**
 * The maximum number of statements that have been sent to the server for validation and still await their
 * result. Pipelining saves a round trip for each.
 */
const MAX_IN_FLIGHT = 32;
/**
 * How long to wait for the server to validate a statement. A timeout is needed because with `--force`, the
 * mysql client silently continues after it has lost its connection.
 */
const TRIAL_TIMEOUT_MS = 120_000;
/**
 * The size of the largest statement that is sent to the server for validation before the import. Longer ones
 * hold data, which is not worth sending twice.
 */
const MAX_TRIAL_BYTES = 1e6;
const BUILT_IN = pattern`(?<![\w$.@])([a-z]\w*)\(`;

/** Waits for a result from the session of the dry run. Throws if it is an error, or if none arrives. */
export async function answered<T>(result: Promise<T>): Promise<T> {
  const timedOut = new CommandError('the server has stopped answering');
  const outcome = await withTimeout(result, TRIAL_TIMEOUT_MS, timedOut);
  if (outcome instanceof Error) throw outcome;
  return outcome;
}

export class DryRun {
  readonly #server: DryRunServer;
  readonly #catalog: SchemaObjectTracker;
  readonly #rewriter: Rewriter;
  readonly #probe: Pick<TrialRun, 'judge' | 'lacksFunction' | 'shapeOf'>;
  readonly #obstacles: ImportMessages;
  readonly #planner: SplitPlanner;
  readonly #counters: Pick<CounterKeeper, 'check'> | undefined;
  readonly #referring: ReferringKeys;
  readonly #rowCounts = new RowCounts();
  readonly #outstanding: Promise<unknown>[] = [];
  readonly #functions = new Map<string, Promise<boolean>>();

  constructor(
    server: DryRunServer,
    rewriter: Rewriter,
    probe: Pick<TrialRun, 'judge' | 'lacksFunction' | 'shapeOf'>,
    obstacles: ImportMessages,
    planner: SplitPlanner,
    counters?: Pick<CounterKeeper, 'check'>,
  ) {
    this.#counters = counters;
    this.#referring = new ReferringKeys(server);
    this.#planner = planner;
    this.#server = server;
    this.#catalog = new SchemaObjectTracker(server);
    this.#rewriter = rewriter;
    this.#probe = probe;
    this.#obstacles = obstacles;
  }

  async run(statements: AsyncIterable<Statement>): Promise<void> {
    for await (const statement of statements) {
      await this.#see(statement);
      await this.#drain(MAX_IN_FLIGHT);
    }
    this.#planner.end();
    await this.#drain(0);
  }

  async #see(statement: Statement): Promise<void> {
    const { kind, sql, line, database } = statement;
    const found = isSystemSchema(database) ? [] : [...refusalsOf(statement)];
    const sent = this.#rewritten(statement, found).at(-1);
    const getsTrial = found.length === 0 && kind !== 'rows' && sql.text.length <= MAX_TRIAL_BYTES;
    const own = sql.with(sent ?? sql.text);
    if (!isSystemSchema(database)) found.push(...this.#catalog.see({ ...statement, sql: own }));
    if (sent) found.push(...missingFeatures(statement, this.#server), ...this.#rowCounts.see(sql));
    if (sent) await this.#planner.see({ ...statement, sql: own });
    if (sent) found.push(...((await this.#counters?.check({ ...statement, sql: own })) ?? []));
    const referring = sent ? this.#referring.see(statement) : [];
    for (const why of found) this.#obstacles.add(why, line);
    if (!sent || !getsTrial) return;
    const verdict = this.#probe.judge(own, statement, this.#catalog.defaultsOf(database));
    const judged = verdict.then((error) => error && this.#obstacles.add(described(error, statement), line));
    // Keep a rejection as a value. #drain throws it when it reaches this entry.
    this.#outstanding.push(
      Promise.all([judged, this.#match(statement, referring), ...this.#unknownFunctions(statement)]).catch(
        (error) => error,
      ),
    );
  }

  /** Reports those of the server's foreign `keys` that would reject the table which `statement` creates. */
  async #match(statement: Statement, keys: readonly ForeignKey[]): Promise<void> {
    const shape = keys.length > 0 && (await this.#probe.shapeOf(statement));
    for (const why of shape ? rejectionsOf(statement, shape, keys) : [])
      this.#obstacles.add(why, statement.line);
  }

  /**
   * Returns the statements that the import would send for `statement`. Adds the reason for a refusal to
   * `found`.
   */
  #rewritten(statement: Statement, found: string[]): readonly string[] {
    try {
      return this.#rewriter.rewrite(statement);
    } catch (error) {
      if (!(error instanceof DumpLineError)) throw error;
      if (!found.includes(error.why)) found.push(error.why);
      return [];
    }
  }

  /**
   * Reports the calls in a view to built-in functions that MySQL lacks, such as MariaDB's. Validating the
   * view with PREPARE misses them: the server takes an unknown name for a stored function, and looks it up
   * only once the view's tables exist.
   */
  #unknownFunctions({ sql, line, database, isInDump }: Statement): readonly Promise<void>[] {
    if (!isInDump || programKind(sql) !== 'VIEW') return [];
    return sql
      .matches(BUILT_IN)
      .map(([, name = '']) => name.toLowerCase())
      .filter((name) => !this.#server.keywords.has(name) && !this.#catalog.hasFunction(database, name))
      .map(async (name) => {
        const isLacking = this.#functions.get(name) ?? this.#probe.lacksFunction(name);
        this.#functions.set(name, isLacking);
        if (await isLacking)
          this.#obstacles.add(
            `this view calls ${name}(), which MySQL lacks: rewrite or remove the view`,
            line,
          );
      });
  }

  async #drain(left: number): Promise<void> {
    while (this.#outstanding.length > left) await answered(Promise.resolve(this.#outstanding.shift()));
  }
}

function described({ errno, message }: ServerError, { table }: Statement): string {
  const summary = message
    .replace(/^You have an error in your SQL syntax.*? to use near/, 'Syntax error near')
    .replace(/ at line (\d+)$/, (_, line) => (line === '1' ? '' : ` in line ${line} of the statement`))
    .replace(/\s+/g, ' ')
    .replace(/\.$/, '');
  return `${table ? `${table}: ` : ''}${summary} (error ${errno}). ${ADVICE[errno] ?? 'Change it in the dump, or on the source.'}`;
}

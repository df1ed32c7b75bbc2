/**
 * Measures each transaction of a dump during the dry run, and records those that the import will split. The
 * decision needs the whole transaction, because its last statement may be a ROLLBACK.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { headOf } from '../parse/insert-rows.ts';
import { IDENTIFIER, pattern } from '../parse/search-outside-quotes.ts';
import type { ImportMessages } from './collect-messages.ts';
import {
  decideSplit,
  overLimit,
  overPacket,
  partSize,
  type SizeLimits,
  type TransactionFacts,
} from './decide-split.ts';
import { LIMIT_ADVICE, PACKET_ADVICE } from './error-advice.ts';
import { roughSize, type TableLayout } from './estimate-log-size.ts';
import { HiddenRollbacks } from './find-hidden-rollbacks.ts';
import { type InsertMeasure, measureInsert } from './measure-insert.ts';
import type { ServerTables } from './read-server-tables.ts';
import { DELETE_ALL, TableContents, type TableState } from './track-table-contents.ts';
import { type Effect, TransactionBoundaries } from './track-transaction-boundaries.ts';

export interface PlannedSplit {
  /** The numbers of the transaction's first and last INSERT. */
  first: number;
  last: number;
  /** The statement to send between two parts, if any. */
  commit: string | undefined;
  readonly layouts: Map<string, TableLayout>;
  /** The text after the rows of each INSERT that may be read in parts, keyed by its statement number. */
  readonly tails: Map<number, string>;
  /**
   * Maps the statement number of a SAVEPOINT to that of its last use. A COMMIT between the two would delete
   * the savepoint.
   */
  readonly savepointSpans: Map<number, number>;
}

export interface PlanningServer extends SizeLimits {
  readonly autocommit?: boolean;
  /** The tables that have triggers, each as `database.name`. */
  readonly tablesWithTriggers?: readonly string[];
  /** The name and the body of each stored procedure. */
  readonly procedures?: readonly (readonly string[])[];
}

interface Transaction extends TransactionFacts {
  readonly line: number;
  readonly split: PlannedSplit;
  /** The statement number of each savepoint, and the low estimate at that point, keyed by its name. */
  readonly savepoints: Map<string, { readonly number: number; readonly low: number }>;
  /** True if it has an INSERT that must be split to fit into max_allowed_packet. */
  hasLongInsert?: boolean;
  /** True if a statement may have ended the transaction unseen. */
  mayHaveEnded?: boolean;
}

/** The bytes that the protocol adds to a statement, which count towards max_allowed_packet. */
const PACKET_OVERHEAD = 4;
const LAST_NAME = pattern`(${IDENTIFIER})[\s;]*$`;

export class SplitPlanner {
  /** The transactions to split, in the dump's order. */
  readonly plan: PlannedSplit[] = [];
  readonly #server: PlanningServer;
  readonly #serverTables: ServerTables;
  readonly #obstacles: ImportMessages;
  readonly #isRequested: boolean;
  readonly #tables: TableContents;
  readonly #boundaries: TransactionBoundaries;
  readonly #rollbacks: HiddenRollbacks;
  #open: Transaction | undefined;
  /** The INSERT that is being read, summed over the parts that have been read so far. */
  #insert = { textBytes: 0, isDivisible: true };

  /** `isRequested` is true with --split-transactions. */
  constructor(server: PlanningServer, tables: ServerTables, obstacles: ImportMessages, isRequested = false) {
    this.#server = server;
    this.#serverTables = tables;
    this.#obstacles = obstacles;
    this.#isRequested = isRequested;
    this.#tables = new TableContents(tables, server.tablesWithTriggers ?? []);
    this.#boundaries = new TransactionBoundaries(server.autocommit ?? true);
    this.#rollbacks = new HiddenRollbacks(server.procedures ?? []);
  }

  /**
   * Adds the dump's next statement to the plan of its transaction. The caller must already have applied the
   * import's rewrites, because they change the statement's size.
   */
  async see(statement: Statement): Promise<void> {
    const { kind, sql, part } = statement;
    const table = kind === 'rows' ? await this.#tables.stateOf(statement) : undefined;
    if (table && this.#needsNoPlan(statement, table)) return;
    const measure = table && measureInsert(sql, table.layout);
    this.#checkLength(statement, measure);
    if (table && measure) this.#addRows(statement, table, measure);
    if (!measure || sql.with(measure.tail).is(/;/)) await this.#addOther(statement);
    if (!this.#boundaries.isCertain) this.#apply('unknown', statement);
    if (!this.#boundaries.commit && (!part || part === 'last')) this.#close();
  }

  /** Must be called after the dump's last statement. */
  end(): void {
    if (this.#open?.textBytes && !this.#open.mayHaveEnded)
      this.#obstacles.add(
        'this statement is never committed, because the file ends inside a transaction: it is truncated, or COMMIT is missing',
        this.#open.line,
      );
    else this.#close();
  }

  /** True for a dump's INSERT that commits itself and clearly fits, as nearly all of mysqldump's do. */
  #needsNoPlan({ sql, part, isInDump }: Statement, { layout }: TableState): boolean {
    if (!isInDump || part || this.#boundaries.commit || this.#isTooLong(sql.text.length)) return false;
    return (
      sql.text.length <= partSize(this.#server).textBytes &&
      roughSize(sql, layout) <= this.#server.transactionLimitBytes / 2 &&
      headOf(sql) !== undefined
    );
  }

  #current(line: number): Transaction {
    this.#open ??= {
      line,
      low: 0,
      high: 0,
      textBytes: 0,
      exceedsPacket: false,
      isInDump: false,
      savepoints: new Map(),
      split: {
        first: 0,
        last: 0,
        commit: this.#boundaries.commit,
        layouts: new Map(),
        tails: new Map(),
        savepointSpans: new Map(),
      },
    };
    return this.#open;
  }

  #isTooLong(bytes: number): boolean {
    return bytes + PACKET_OVERHEAD > this.#server.longest;
  }

  #checkLength({ sql, part, line }: Statement, measure: InsertMeasure | undefined): void {
    if (!part || part === 'first') this.#insert = { textBytes: 0, isDivisible: true };
    this.#insert.textBytes += sql.text.length;
    this.#insert.isDivisible &&= measure?.isDivisible === true;
    const { textBytes, isDivisible } = this.#insert;
    const refuse = (what: string, bytes: number) =>
      this.#obstacles.add(`${overPacket(what, bytes, this.#server)}. ${PACKET_ADVICE}`, line);
    if (measure && isDivisible && this.#isTooLong(measure.longestPartBytes))
      refuse('a row', measure.longestPartBytes);
    if (!isDivisible && (part ? part === 'last' : this.#isTooLong(textBytes)))
      refuse('this statement cannot be split. It', textBytes);
  }

  #addRows(statement: Statement, table: TableState, measure: InsertMeasure): void {
    const { sql, line, number, part, isInDump } = statement;
    const name = tableOf(statement);
    const open = this.#current(line);
    open.split.first ||= number;
    open.split.last = number;
    open.split.layouts.set(name, table.layout);
    const isLong = part !== undefined || this.#isTooLong(sql.text.length);
    // Copy the tail, because a slice would keep the whole statement in memory.
    if (isLong) open.split.tails.set(number, structuredClone(measure.tail));
    open.textBytes += sql.text.length;
    open.isInDump ||= isInDump;
    open.hasLongInsert ||= measure.isDivisible && isLong;
    if (!measure.isDivisible) open.doesMore ??= `line ${line} computes its values`;
    if (measure.readsClock) open.doesMore ??= `line ${line} uses the current time`;
    if (table.isTemporary) return;
    if (table.contents !== 'imported') open.touchesData ??= `${name} holds other rows`;
    if (table.hasTriggers) open.touchesData ??= `${name} has a trigger`;
    open.high += measure.high;
    // Rows that the table may have already count as nothing, because the server may skip them all.
    const low = measure.maySkipRows && table.contents !== 'imported' ? 0 : measure.low;
    if (this.#fitsWhenSplit({ ...measure, low }, line)) open.low += low;
  }

  /** Reports an obstacle and returns false if no split can make the INSERT fit. */
  #fitsWhenSplit({ largestRowBytes, isDivisible, low }: InsertMeasure, line: number): boolean {
    const { transactionLimitBytes: limit, compressesLog } = this.#server;
    if (largestRowBytes > limit)
      this.#obstacles.add(`${overLimit('a row', largestRowBytes, this.#server)}: ${LIMIT_ADVICE}`, line);
    else if (!isDivisible && low > limit && !compressesLog)
      this.#obstacles.add(
        `${overLimit('this INSERT', low, this.#server)}. It is not split, because it computes its values. Divide it in the file, or ${LIMIT_ADVICE}`,
        line,
      );
    else return true;
    return false;
  }

  async #addOther(statement: Statement): Promise<void> {
    const effect = this.#boundaries.see(statement);
    if (statement.sql.is(DELETE_ALL)) await this.#addDeletion(statement);
    else this.#apply(effect, statement);
    this.#rollbacks.see(statement);
    await this.#tables.see(statement, !this.#boundaries.commit);
    if (effect !== 'unknown') return;
    this.#tables.forget();
    const open = this.#current(statement.line);
    if (statement.sql.is(/^\s*XA\b/i)) open.mustStayWhole ??= 'it is an XA transaction';
    else if (open.textBytes && this.#rollbacks.isIn(statement))
      open.mustStayWhole ??= `line ${statement.line} may roll it back`;
  }

  /** Measures the DELETE with which some tools empty a table before they fill it. */
  async #addDeletion(statement: Statement): Promise<void> {
    const { contents, layout } = await this.#tables.stateOf(statement);
    if (contents === 'imported') return;
    this.#apply('work', statement);
    const { transactionLimitBytes: limit, compressesLog } = this.#server;
    if (contents !== 'original' || limit === Infinity || compressesLog) return;
    const bytes = await this.#serverTables.deletionBytes(statement, layout, limit);
    if (bytes > limit) {
      const size = overLimit(`deleting the rows of ${tableOf(statement)}`, bytes, this.#server);
      this.#obstacles.add(
        `${size}: empty the table with TRUNCATE first, or export with DROP TABLE`,
        statement.line,
      );
      return;
    }
    const open = this.#current(statement.line);
    open.low += bytes;
    open.high += 2 * bytes;
  }

  #apply(effect: Effect, statement: Statement): void {
    const { line } = statement;
    if (effect === 'none') return;
    const open = this.#current(line);
    switch (effect) {
      case 'work':
        open.doesMore ??= `line ${line} does more than insert rows`;
        break;
      case 'savepoint':
      case 'release':
      case 'partial rollback':
        this.#followSavepoint(effect, statement, open);
        break;
      case 'unknown':
        open.doesMore ??= `line ${line} does more than insert rows`;
        open.mayHaveEnded = true;
        // Count anew after a possible commit, unless that commit would already be too large.
        if (open.low <= this.#server.transactionLimitBytes) open.low = 0;
        break;
      case 'rollback':
        open.mustStayWhole = 'it is rolled back';
        // The group never sees a transaction that is rolled back.
        open.low = 0;
        this.#close();
        break;
      case 'commit':
        this.#close();
    }
  }

  #followSavepoint(effect: Effect, { sql, line, number }: Statement, open: Transaction): void {
    const name = unquoted(sql.match(LAST_NAME)[1] ?? '').toLowerCase();
    open.doesMore ??= `line ${line} has a savepoint`;
    if (effect === 'savepoint') {
      open.savepoints.set(name, { number, low: open.low });
      return;
    }
    const saved = open.savepoints.get(name);
    if (effect === 'partial rollback') open.low = saved?.low ?? 0;
    if (saved && open.low - saved.low <= this.#server.transactionLimitBytes)
      open.split.savepointSpans.set(saved.number, number);
    else open.mustStayWhole ??= `a COMMIT would delete the savepoint that line ${line} uses`;
  }

  #close(): void {
    const open = this.#open;
    this.#open = undefined;
    if (!open?.textBytes) return;
    open.exceedsPacket = Boolean(open.hasLongInsert && (!open.split.commit || open.mayHaveEnded));
    const decision = decideSplit(open, this.#server, this.#isRequested);
    if (decision === 'split') this.plan.push(open.split);
    else if (decision !== 'keep') this.#obstacles.add(decision.refusal, open.line);
    // A transaction stays atomic if its INSERTs are split without a commit between the parts.
    else if (open.hasLongInsert) this.plan.push({ ...open.split, commit: undefined });
  }
}

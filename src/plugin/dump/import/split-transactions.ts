/** Carries out the plan of the dry run: splits INSERTs between their rows, and commits between the parts. */

import { type Statement, tableOf } from '../parse/classify-statements.ts';
import { headOf, rowsOf } from '../parse/insert-rows.ts';
import type { MaskedSql } from '../parse/search-outside-quotes.ts';
import { errorAtLine } from '../parse/split-statements.ts';
import type { ImportMessages } from './collect-messages.ts';
import { partSize, type SizeLimits } from './decide-split.ts';
import {
  roughSize,
  rowEstimator,
  statementSize,
  type TableLayout,
  UNKNOWN_LAYOUT,
} from './estimate-log-size.ts';
import { measureInsert } from './measure-insert.ts';
import type { PlannedSplit } from './plan-splits.ts';

/**
 * The statements that leave LAST_INSERT_ID() as the whole INSERT would: at the first ID that any part has
 * generated, or unchanged if there is none.
 */
const KEEP_ID = {
  before: 'SET @import_old_id = LAST_INSERT_ID(), @import_id = LAST_INSERT_ID(0)',
  afterPart: 'SET @import_id = IF(@import_id, @import_id, LAST_INSERT_ID())',
  after: 'DO LAST_INSERT_ID(IF(@import_id, @import_id, @import_old_id))',
};

export class TransactionSplitter {
  readonly #plan: readonly PlannedSplit[];
  readonly #messages: ImportMessages;
  readonly #most: ReturnType<typeof partSize>;
  #index = 0;
  /** The share of a part that has been sent since the last commit. */
  #filled = 0;
  /** The number of the last statement that uses a savepoint which has been set. */
  #savepointUsedAt = 0;

  constructor(plan: readonly PlannedSplit[], limits: SizeLimits, messages: ImportMessages) {
    this.#plan = plan;
    this.#messages = messages;
    const { high, textBytes } = partSize(limits);
    this.#most = { high, textBytes: Math.min(textBytes, limits.longest / 2) };
  }

  /** Yields the statements to send for `statement`, which has been rewritten already. */
  *split(statement: Statement): Generator<string> {
    const { kind, sql, number, part, line } = statement;
    const planned = this.#plannedFor(number);
    yield* this.#beforeSavepoint(statement);
    if (part && !planned) throw errorAtLine(line, 'the file has changed since it was checked');
    if (!planned || kind !== 'rows') return yield sql.text;
    const layout = planned.layouts.get(tableOf(statement)) ?? UNKNOWN_LAYOUT;
    const rough = this.#shareOf(roughSize(sql, layout), sql.text.length);
    const measure = part || rough > 1 ? measureInsert(sql, layout) : undefined;
    const share = measure ? this.#shareOf(measure.high, sql.text.length) : rough;
    const hasSeveralRows = measure && measure.longestPartBytes < sql.text.length;
    if (measure && (part || (hasSeveralRows && share > 1)))
      return yield* this.#splitInsert(statement, planned, layout, planned.tails.get(number) ?? measure.tail);
    yield* this.#makeRoom(share, planned, statement);
    yield sql.text;
  }

  /** Commits before a savepoint that is used later, because no COMMIT can be added until then. */
  *#beforeSavepoint(statement: Statement): Generator<string> {
    const planned = this.#plan[this.#index];
    const usedAt = planned?.savepointSpans.get(statement.number);
    if (!planned || !usedAt) return;
    yield* this.#makeRoom(1, planned, statement);
    this.#savepointUsedAt = Math.max(this.#savepointUsedAt, usedAt);
  }

  #plannedFor(number: number): PlannedSplit | undefined {
    while (number > (this.#plan[this.#index]?.last ?? Infinity)) {
      this.#index += 1;
      this.#filled = 0;
    }
    const planned = this.#plan[this.#index];
    return planned && number >= planned.first ? planned : undefined;
  }

  #shareOf(high: number, textBytes: number): number {
    return Math.max(high / this.#most.high, textBytes / this.#most.textBytes);
  }

  /** Commits if the next statement, which fills `share` of a part, does not fit into the current one. */
  *#makeRoom(share: number, { commit }: PlannedSplit, { line, number }: Statement): Generator<string> {
    if (commit && number > this.#savepointUsedAt && this.#filled > 0 && this.#filled + share > 1) {
      this.#messages.add('added a COMMIT to keep the transaction small', line);
      this.#filled = 0;
      yield commit;
    }
    this.#filled += share;
  }

  *#splitInsert(
    statement: Statement,
    planned: PlannedSplit,
    layout: TableLayout,
    tail: string,
  ): Generator<string> {
    const { sql, part, line } = statement;
    if (!part || part === 'first') {
      this.#messages.add('split a long INSERT between its rows', line);
      yield KEEP_ID.before;
    }
    for (const batch of this.#batches(sql, layout)) {
      yield* this.#makeRoom(1, planned, statement);
      yield batch + tail;
      yield KEEP_ID.afterPart;
    }
    if (!part || part === 'last') yield KEEP_ID.after;
  }

  /** Yields INSERTs that each fit into a part or have a single row. */
  *#batches(sql: MaskedSql, layout: TableLayout): Generator<string> {
    const head = headOf(sql);
    if (!head) throw new Error('only an INSERT with rows can be split');
    const estimate = rowEstimator(layout, head);
    const overhead = statementSize(layout).high;
    let from = head.text.length;
    let end = from;
    let high = overhead;
    for (const row of rowsOf(sql, head)) {
      // Leave room for an old version of the row, which the statement may overwrite.
      const size = 2 * estimate(row).high;
      if (end > from && this.#shareOf(high + size, row.end - from) > 1) {
        yield head.text + sql.text.slice(from, end);
        from = row.from;
        high = overhead;
      }
      end = row.end;
      high += size;
    }
    yield head.text + sql.text.slice(from, end);
  }
}

/**
 * Chooses the GTIDs of an undo's own transactions. They are derived from the request, and MySQL commits each
 * GTID only once. So the primary's GTID set tells a repeated run how far the undo has come, and every member
 * and every backup has that record.
 */
import { hash } from 'node:crypto';
import { type UndoRequest, undoIdOf } from '../../api/undo.ts';
import { undoUuid } from '../../mysql/group/undo-gtids.ts';
import { formatGtidSet, type GtidSet, has } from '../../mysql/gtid.ts';

/**
 * The series of an undo's transactions. Each has a UUID of its own, and is numbered from 1.
 * - `definitions` has the DDL that creates the dropped objects again.
 * - `whole` has one transaction, if all rows are reverted at once.
 * - `parts` has the transactions ("parts") that revert the rows, if they are divided among several.
 * - `skipping` has one empty transaction, which records that the parts may have skipped conflicts.
 * - `aside` has the DDL that moves new tables and stored objects out of the way of the old ones.
 * - `barriers` has the statements that order an undo on the secondaries (apply/hold-parents.ts).
 */
const SERIES = ['definitions', 'whole', 'parts', 'skipping', 'aside', 'barriers'] as const;
export type Series = (typeof SERIES)[number];

/**
 * The number of hex digits at the end of the UUID of the series `parts` that are a hash of
 * `OwnGtids.division`. The digits before them do not depend on the division, so a run can recognize parts
 * that an earlier run has divided in another way.
 */
const DIVISION_DIGITS = 6;

export class OwnGtids {
  readonly id: string;
  /**
   * A digest of which rows are in which part. If the rows are divided differently, the parts get another
   * UUID.
   */
  division = '';

  constructor(request: UndoRequest) {
    this.id = undoIdOf(request);
  }

  #start(series: Series): string {
    return undoUuid(hash('sha256', `${this.id} ${series}`, 'hex')).slice(0, -DIVISION_DIGITS);
  }

  #uuid(series: Series): string {
    const end = hash('sha256', series === 'parts' ? this.division : this.id, 'hex');
    return this.#start(series) + end.slice(0, DIVISION_DIGITS);
  }

  gtid(series: Series, number: number): string {
    return `${this.#uuid(series)}:${number}`;
  }

  /** The start of the names that this undo gives to tables and constraints. */
  get prefix(): string {
    return `_undo_${this.id.slice(0, 8)}_`;
  }

  includes(gtid: string): boolean {
    return SERIES.some((series) => gtid.startsWith(this.#start(series)));
  }

  /** True if a transaction of the series has been committed, under any division. */
  hasBegun(executed: GtidSet, series: Series): boolean {
    return [...executed.keys()].some((source) => source.startsWith(this.#start(series)));
  }

  isIn(executed: GtidSet, series: Series, number: number): boolean {
    return has(executed, this.#uuid(series), number);
  }

  /**
   * Returns the number of the last committed transaction of a series, or 0. For the series `parts`, only the
   * transactions of the present `division` count.
   */
  lastIn(executed: GtidSet, series: Series): number {
    return executed.get(this.#uuid(series))?.at(-1)?.[1] ?? 0;
  }

  committedIn(executed: GtidSet): string {
    return formatGtidSet(new Map([...executed].filter(([source]) => this.includes(source))));
  }
}

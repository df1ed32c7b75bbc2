/**
 * Names the transactions of an undo. Their GTIDs follow from the request, and MySQL commits each GTID only
 * once. So the primary's GTID set is the whole record of progress, which every member and every backup has.
 */
import { hash } from 'node:crypto';
import { type UndoRequest, undoIdOf } from '../../api/undo.ts';
import { undoUuid } from '../../mysql/group/undo-gtids.ts';
import { formatGtidSet, type GtidSet, has } from '../../mysql/gtid.ts';

/**
 * The series of transactions, each numbered from 1: DDL, all rows at once, and the rows in parts. The one
 * transaction of `skipping` is empty, and records that parts may have skipped conflicts. `aside` has the DDL
 * that makes room for old tables, and `barriers` the empty transactions that order an undo on the
 * secondaries.
 */
const SERIES = ['definitions', 'whole', 'parts', 'skipping', 'aside', 'barriers'] as const;
export type Series = (typeof SERIES)[number];

/**
 * The number of hex digits at the end of the parts' UUID that are a hash of `division`. The digits before
 * them are the same however the rows are divided into parts.
 */
const DIVISION_DIGITS = 6;

export class OwnGtids {
  readonly id: string;
  /** Describes which rows are in which part. The parts of another division get another UUID. */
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

  /** Returns the number of the last committed transaction of a series, or 0. Parts count by `division`. */
  lastIn(executed: GtidSet, series: Series): number {
    return executed.get(this.#uuid(series))?.at(-1)?.[1] ?? 0;
  }

  committedIn(executed: GtidSet): string {
    return formatGtidSet(new Map([...executed].filter(([source]) => this.includes(source))));
  }
}

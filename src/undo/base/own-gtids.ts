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
 * transaction of `skipping` is empty, and records that parts may have skipped conflicts.
 */
const SERIES = ['definitions', 'whole', 'parts', 'skipping'] as const;
export type Series = (typeof SERIES)[number];

/** The number of last digits of the parts' UUID that identify their division. */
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

  /** Returns the number of the last committed part of the present division, or 0. */
  lastPartIn(executed: GtidSet): number {
    return executed.get(this.#uuid('parts'))?.at(-1)?.[1] ?? 0;
  }

  committedIn(executed: GtidSet): string {
    return formatGtidSet(new Map([...executed].filter(([source]) => this.includes(source))));
  }
}

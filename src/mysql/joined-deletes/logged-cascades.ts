/**
 * Corrects the deletes of a statement whose cascades are in the log. Such a statement logs a child twice:
 * first as the cascade deletes it or sets its key to NULL, and then as the DELETE had read it.
 */
import { type RowChange, type RowImage, rowsIn, type TableMap, tableIdIn } from '../binlog/row-images.ts';
import { bytesOf, presenceOf } from '../binlog/write-row-events.ts';
import { FLAG, hasFlag, isDelete, kindOf } from './row-event-flags.ts';

/** What has become of a row earlier in the statement. */
type Fate =
  | { readonly is: 'changed'; readonly image: RowImage }
  /** `run` is the number of the run of deletes that has it. */
  | { readonly is: 'deleted'; readonly run: number; readonly isByCascade: boolean };

/**
 * The memory for the rows of a statement. The row that is logged twice is among the first of the latest
 * cascade, so older cascades are forgotten at half of this, and the rest of a huge one is not remembered.
 */
const MAX_BYTES = 32 * 1024 * 1024;
const ENTRY_BYTES = 128;

const keyOf = (image: RowImage): string =>
  Buffer.concat([presenceOf(image), ...bytesOf(image)]).toString('latin1');

/** Takes the row events of one statement, in order. */
export class LoggedCascades {
  /** The tables in which a delete was dropped that could have meant another row with equal values. */
  readonly mustHaveKey = new Set<TableMap>();
  hasCorrected = false;
  readonly #fates = new Map<number, Map<string, Fate>>();
  #bytes = 0;
  /** Consecutive deletes from one table form a run, within which equal images are different rows. */
  #run = 0;
  #runTable: number | undefined;
  #wasChecked = false;

  /** Returns the event with the rows that are still to be changed, or undefined if none is left. */
  correct(event: Buffer, map: TableMap): Buffer | undefined {
    const table = tableIdIn(event);
    const isUnchecked = hasFlag(event, FLAG.unchecked);
    if (isUnchecked && this.#wasChecked && this.#bytes > MAX_BYTES / 2) {
      this.#fates.clear();
      this.#bytes = 0;
    }
    this.#wasChecked = !isUnchecked;
    const fates = this.#fates.get(table) ?? new Map<string, Fate>();
    this.#fates.set(table, fates);
    if (isDelete(event)) return this.#correctDelete(event, map, fates);
    // Any other write may bring a row back, which a later delete then really means.
    if (kindOf(event) === 'insert' || !isUnchecked) fates.clear();
    else for (const row of rowsIn(event, map)) this.#rememberUpdate(fates, row);
    return event;
  }

  #rememberUpdate(fates: Map<string, Fate>, { before = [], after = [] }: RowChange): void {
    // A partial row image means that the table has a primary key, by which the server finds the row anyway.
    if (before.includes(undefined) || after.includes(undefined)) return;
    const image = after.map((value) => value && Buffer.from(value));
    this.#remember(fates, keyOf(before), { is: 'changed', image });
    // The new image is a present row, whatever became of an equal one. This also rules out cycles.
    fates.delete(keyOf(after));
  }

  #correctDelete(event: Buffer, map: TableMap, fates: Map<string, Fate>): Buffer | undefined {
    if (this.#runTable !== tableIdIn(event)) this.#run += 1;
    this.#runTable = tableIdIn(event);
    const isUnchecked = hasFlag(event, FLAG.unchecked);
    const kept: Buffer[] = [];
    let head = event.length;
    for (const { before = [] } of rowsIn(event, map)) {
      // An event has the flags of its first row, so only that row is known to be the statement's own.
      const isOwn = !isUnchecked && head === event.length;
      head -= Buffer.concat(bytesOf(before)).length;
      const { image, fate } = latest(fates, before);
      const isGone = fate?.is === 'deleted' && fate.run < this.#run;
      this.hasCorrected ||= isGone || image !== before;
      // A cascade deletes all rows with equal values. Otherwise only a key proves that this is the same row.
      if (isGone && !(isOwn && fate.isByCascade)) this.mustHaveKey.add(map);
      if (isGone) continue;
      kept.push(...bytesOf(image));
      this.#remember(fates, keyOf(image), { is: 'deleted', run: this.#run, isByCascade: isUnchecked });
    }
    return kept.length > 0 ? Buffer.concat([event.subarray(0, head), ...kept]) : undefined;
  }

  #remember(fates: Map<string, Fate>, key: string, fate: Fate): void {
    if (this.#bytes > MAX_BYTES && !fates.has(key)) return;
    fates.set(key, fate);
    this.#bytes += ENTRY_BYTES + key.length * (fate.is === 'changed' ? 4 : 1);
  }
}

/** Follows a row through the cascades that have changed it. */
function latest(fates: Map<string, Fate>, image: RowImage): { image: RowImage; fate: Fate | undefined } {
  const fate = fates.get(keyOf(image));
  return fate?.is === 'changed' ? latest(fates, fate.image) : { image, fate };
}

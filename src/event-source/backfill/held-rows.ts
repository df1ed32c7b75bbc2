/**
 * Keeps the rows of one SELECT up to date, until the source has read every transaction that the SELECT may
 * have seen. It gets all changes from a place in the log before that SELECT. Some may be in the rows already,
 * but applying them all in order still ends with each row's newest values.
 */
import type { DecodedRow, RowEncoder, Values } from '../values/row-encoder.ts';

export class HeldRows {
  readonly encoder: RowEncoder;
  /** The rows by their keys. One that has been deleted since is undefined, because it may come back. */
  readonly #rows: Map<string | undefined, Values | undefined>;

  constructor(encoder: RowEncoder, rows: readonly Values[]) {
    this.encoder = encoder;
    this.#rows = new Map(rows.map((row) => [encoder.keyOf(row), row]));
  }

  apply({ before, after, key, formerKey }: DecodedRow): void {
    if (formerKey !== undefined && this.#rows.has(formerKey)) this.#rows.set(formerKey, undefined);
    if (!this.#rows.has(key)) return;
    // A partial image adds to the held row only if that is the same row, and not one that had its key.
    const known = before && formerKey === undefined ? this.#rows.get(key) : undefined;
    const row = after?.map((value, place) => value ?? known?.[place] ?? before?.[place]);
    this.#rows.set(key, row && this.encoder.isWhole(row) ? row : undefined);
  }

  get rows(): Values[] {
    return [...this.#rows.values()].filter((row) => row !== undefined);
  }
}

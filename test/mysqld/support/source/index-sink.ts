/**
 * A sink that keeps the table `items` in memory, as a search index would. Every write gives its rows a higher
 * `stamp` than any before, so the stamps show an old value that overtakes a newer one.
 */
import type { Random } from '../../../support/random.ts';

type Row = Readonly<Record<string, unknown>> & { readonly id?: number; readonly stamp?: number };

export interface ItemEvent {
  readonly op: string;
  readonly before?: Row | null;
  readonly after?: Row | null;
  readonly key?: Row;
}

export const ITEMS_TABLE = 'CREATE TABLE items (id INT PRIMARY KEY, stamp INT NOT NULL, note VARCHAR(40))';

/** Returns the statements that insert the rows from the `first` one on, with every other id. */
export const fillItems = (rows: number, first = 0): string[] => [
  `SET cte_max_recursion_depth = ${rows + 1}`,
  `INSERT INTO items WITH RECURSIVE n (i) AS (SELECT ${first} UNION ALL SELECT i + 1 FROM n WHERE i + 1 < ${rows}) SELECT 2 * i, 0, CONCAT('é', i) FROM n`,
];

/** Returns one write of about `rows` rows, for a table that `fillItems(total)` has filled. */
export function writeToItems(random: Random, stamp: number, total: number, rows: number): string {
  const first = random.below(2 * total);
  const range = `id BETWEEN ${first} AND ${first + 2 * rows}`;
  const inserted = Array.from({ length: rows }, (_, at) => `(${first + at}, ${stamp}, 'new')`);
  return random.pick([
    `UPDATE items SET stamp = ${stamp} WHERE ${range}`,
    `UPDATE items SET stamp = ${stamp}, note = 'n${stamp}' WHERE ${range}`,
    `UPDATE IGNORE items SET stamp = ${stamp}, id = ${2 * total - 1} - id WHERE ${range}`,
    `DELETE FROM items WHERE ${range}`,
    `INSERT INTO items (id, stamp, note) VALUES ${inserted} ON DUPLICATE KEY UPDATE stamp = ${stamp}`,
  ]);
}

export const idsOf = ({ before, key }: ItemEvent): number[] => [
  ...new Set([key?.id ?? [], before?.id ?? []].flat()),
];

export class IndexSink {
  readonly counts = { reads: 0, changes: 0, duplicates: 0, outOfOrder: 0, changedUnderSameId: 0 };
  readonly #rows = new Map<number, Row>();
  /** The lowest stamp that a later event may give each key. */
  readonly #floors = new Map<number, number>();
  readonly #seen = new Map<string, string>();

  /** Applies an event, unless one with its id has come before. */
  apply(id: string, event: ItemEvent): void {
    const { op, before, after, key } = event;
    const [content, known] = [`${op} ${key?.id} ${after?.stamp}`, this.#seen.get(id)];
    this.#seen.set(id, content);
    this.counts.changedUnderSameId += Number(known !== undefined && known !== content);
    this.counts[known ? 'duplicates' : op === 'r' ? 'reads' : 'changes'] += 1;
    if (known || key?.id === undefined) return;
    const oldId = before?.id ?? key.id;
    const old = this.#rows.get(oldId);
    // A full `before` must be the row that the index has, or a change between them is missing or late.
    if (old && before?.stamp !== undefined && before.stamp !== old.stamp) this.counts.outOfOrder += 1;
    this.#rows.delete(oldId);
    if (!after || oldId !== key.id) this.#floors.set(oldId, (before?.stamp ?? old?.stamp ?? 0) + 0.5);
    if (!after) return;
    const stamp = after.stamp ?? 0;
    this.counts.outOfOrder += Number(stamp < (this.#floors.get(key.id) ?? 0));
    this.#floors.set(key.id, stamp);
    this.#rows.set(key.id, { ...old, ...after, id: key.id });
  }

  /** Returns the ids whose rows differ from the table's, each of which has `id`, `stamp` and `note`. */
  differences(table: readonly (readonly unknown[])[]): unknown[] {
    const ids = new Set(table.map(([id]) => id));
    const wrong = table.filter(([id, stamp, note]) => {
      const row = this.#rows.get(Number(id));
      return row?.stamp !== stamp || row?.note !== note;
    });
    return [...wrong.map(([id]) => id), ...[...this.#rows.keys()].filter((id) => !ids.has(id))];
  }
}

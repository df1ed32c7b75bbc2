/** Remembers the selected tables whose rows have had no events, for a warning in the status. */

/** How long a table is named if no backfill sends it. A source that only acts on changes needs none. */
const KEPT_MS = 7 * 86_400_000;
const MAX_TABLES = 10;

export class UnsentNotes {
  /** The time until which each table is named, in milliseconds since the epoch. */
  readonly #until: Map<string, number>;

  constructor(saved: Readonly<Record<string, number>> = {}) {
    this.#until = new Map(Object.entries(saved));
  }

  get tables(): string[] {
    for (const [table, until] of this.#until) if (until < Date.now()) this.#until.delete(table);
    return [...this.#until.keys()];
  }

  /** True if there may be more such tables than are named. */
  get isFull(): boolean {
    return this.#until.size >= MAX_TABLES;
  }

  has(table: string): boolean {
    return this.#until.has(table);
  }

  add(table: string): void {
    if (!this.isFull || this.has(table)) this.#until.set(table, Date.now() + KEPT_MS);
  }

  remove(table: string): void {
    this.#until.delete(table);
  }

  /** Returns a function that removes the present note on a table, but none that is added in the meantime. */
  removalOf(table: string): () => void {
    const until = this.#until.get(table);
    return () => {
      if (this.#until.get(table) === until) this.remove(table);
    };
  }

  toJSON(): Record<string, number> | undefined {
    return this.tables.length > 0 ? Object.fromEntries(this.#until) : undefined;
  }
}

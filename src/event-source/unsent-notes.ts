/**
 * Remembers the selected tables with rows that the sink never got events for, as after a RENAME TABLE to a
 * selected name. The status warns about each until a backfill has sent it or its entry expires.
 */

/**
 * How long the warning names a table if no backfill sends it. It expires because a sink that only reacts to
 * changes never needs that backfill.
 */
const KEPT_MS = 7 * 86_400_000;
const MAX_TABLES = 10;

export class UnsentNotes {
  /** When each table's entry expires, in milliseconds since the epoch. */
  readonly #until: Map<string, number>;

  constructor(saved: Readonly<Record<string, number>> = {}) {
    this.#until = new Map(Object.entries(saved));
  }

  get tables(): string[] {
    for (const [table, until] of this.#until) if (until < Date.now()) this.#until.delete(table);
    return [...this.#until.keys()];
  }

  /** True if the list has reached its limit, so that further tables may have been left out. */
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

  /**
   * Returns a function that removes a table's entry, unless the table has been added again since this call.
   */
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

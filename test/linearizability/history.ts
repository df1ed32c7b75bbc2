/** What clients did to the registers, and when. A register is one row that holds a number; it begins with 0. */

/**
 * One operation that took effect, or may have. An operation that failed for sure is left out. A read has `saw`, a write has `put`, and a
 * compare-and-set that found what it expected has both.
 */
export interface Operation {
  readonly client: number;
  readonly register: number;
  /** In microseconds, on the one clock of all clients. */
  readonly called: number;
  /** Null: the connection was lost after the commit was sent. Then it may take effect at any later time, or never. */
  readonly returned: number | null;
  readonly saw: number | null;
  readonly put: number | null;
}

/**
 * The same history without unknown outcomes. Each written value is written once, so whoever saw it proves that its write took effect, and by when.
 * A write that nobody saw may as well never have happened: it is left out. Without this, an outage with dozens of unknown writes would keep
 * the checker busy for hours.
 */
export function resolved(history: readonly Operation[]): Operation[] {
  const writers = new Map(history.filter(({ returned }) => returned === null).map((one) => [one.put, one]));
  const certain = history.filter(({ returned }) => returned !== null);
  certain.sort((a, b) => (a.returned ?? 0) - (b.returned ?? 0));
  // grows while it is read: the proven write of a compare-and-set proves the write that it saw
  for (const { saw, returned } of certain) {
    const writer = writers.get(saw);
    if (writer && saw !== null && writers.delete(saw)) certain.push({ ...writer, returned });
  }
  return certain;
}

/** What somebody saw in a row: each write of the row, also one of the same value, gives it the next version. */
export interface Sight {
  /** Sights with the same number came through one connection, in this order. */
  readonly connection: number;
  readonly register: number;
  readonly version: number;
  readonly value: number;
}

/**
 * What holds for every read, plain ones included: all servers tell one history of a row, and on one connection a row never goes back in time.
 * Returns a sentence for each sight that breaks this.
 */
export function contradictions(sights: readonly Sight[]): string[] {
  const values = new Map<string, number>();
  const newest = new Map<string, number>();
  return sights.flatMap(({ connection, register, version, value }) => {
    const row = `version ${version} of register ${register}`;
    const known = values.get(row) ?? value;
    values.set(row, known);
    const place = `${connection} ${register}`;
    const before = newest.get(place) ?? version;
    newest.set(place, Math.max(before, version));
    return [
      ...(known === value ? [] : [`${row} was seen as ${known} and as ${value}`]),
      ...(before <= version ? [] : [`${row} was seen after version ${before} on the same connection`]),
    ];
  });
}

/**
 * A restart or a clone empties the MEMORY tables of one member, and each member converts its own rows to
 * InnoDB. So it is a sign when rows leave such a table, on the members that had them.
 */
export interface MemoryTable {
  /** As `shop.lookup`. */
  readonly name: string;
  readonly hasRows: boolean;
}

export interface MemoryRows {
  /** Tells one start of the server from the next. */
  readonly start: string;
  /** The MEMORY tables that had rows. */
  readonly names: readonly string[];
}

/** A table that is gone or empty may have been converted under another name, unless a restart explains it. */
export const mayBeConverted = (before: MemoryRows, start: string, tables: readonly MemoryTable[]): boolean =>
  before.names.some(
    (name) => !tables.some((table) => table.name === name && (table.hasRows || start !== before.start)),
  );

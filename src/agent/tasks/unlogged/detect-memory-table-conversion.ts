/**
 * Detects that a MEMORY table with rows may have been converted to InnoDB. A restart or a clone empties such
 * tables on one member, and each member converts its own rows, so the members can diverge. Rows that
 * disappear from a MEMORY table therefore count as evidence of unlogged writes.
 */

export interface MemoryTable {
  /** The table's name with its database, such as `shop.lookup`. */
  readonly name: string;
  readonly hasRows: boolean;
}

export interface MemoryRows {
  /** An id that changes with each start of the server. */
  readonly start: string;
  /** The names of the MEMORY tables that had rows. */
  readonly names: readonly string[];
}

/**
 * True if a MEMORY table that had rows is gone, or is empty although the server has not restarted. Its rows
 * may then have been converted to InnoDB, perhaps under another table name.
 */
export const mayBeConverted = (before: MemoryRows, start: string, tables: readonly MemoryTable[]): boolean =>
  before.names.some(
    (name) => !tables.some((table) => table.name === name && (table.hasRows || start !== before.start)),
  );

/**
 * Keeps what the comparison has found on each secondary since this member became the primary. The findings
 * outlast a secondary's absence, because the reconciler needs them to decide whether it may be rebuilt.
 */
import type {
  DifferingTable,
  SecondaryFindings,
} from '../../../mysql/agent-protocol/row-comparison-codecs.ts';
import type { RangeResult } from '../../../mysql/checksum/compare-unlocked.ts';
import { shownTable } from '../../../mysql/sql/catalog.ts';
import { shownName } from '../../../mysql/sql/quote.ts';
import type { DueTables, Scan, TrackedTable } from './due-tables.ts';

/** An ONLINE secondary. `clonedAt` is the time of its last clone, in milliseconds since the epoch. */
export type Secondary = Pick<SecondaryFindings, 'uuid' | 'clonedAt'>;

interface Known extends Secondary {
  equalUntil: number | undefined;
  /** The differing tables by quoted name. `after` is the last time a table was equal, if it ever was. */
  readonly differences: Map<string, DifferingTable & { readonly after: number | undefined }>;
}

const MAX_NAMED_TABLES = 5;
/** The number of secondaries to remember. A group has at most eight, but each new volume has a new uuid. */
const MAX_SECONDARIES = 10;

export class Findings {
  readonly #known = new Map<string, Known>();
  #online: readonly Known[] = [];

  /** Sets the secondaries that are compared from now on. A clone has none of its member's old differences. */
  setOnline(secondaries: readonly Secondary[]): void {
    this.#online = secondaries.map((secondary) => {
      const before = this.#known.get(secondary.uuid);
      const differences = before && before.clonedAt === secondary.clonedAt ? before.differences : new Map();
      const known = { ...secondary, equalUntil: before?.equalUntil, differences };
      this.#known.delete(known.uuid);
      this.#known.set(known.uuid, known);
      return known;
    });
    for (const uuid of [...this.#known.keys()].slice(0, -MAX_SECONDARIES)) this.#known.delete(uuid);
  }

  /** Adds the known differences to the scans that are resumed, which may already be past the wrong rows. */
  addTo(tables: DueTables): void {
    for (const { key, scan } of tables.all)
      for (const { uuid, differences } of this.#online) if (differences.has(key)) scan?.differing.add(uuid);
  }

  /** Records one range of a scan. A difference ends only with a whole scan that leaves no doubt. */
  record(table: TrackedTable, scan: Scan, { differing }: RangeResult<string>): void {
    for (const { uuid, differences, equalUntil } of this.#online) {
      const column = differing.get(uuid);
      if (differing.has(uuid) && !differences.has(table.key))
        differences.set(table.key, {
          table: shownTable(table.surveyed),
          ...(column !== undefined && { column: shownName(column) }),
          after: table.equalUntil ?? equalUntil,
        });
      if (!table.scan && !scan.doubt && !scan.differing.has(uuid)) differences.delete(table.key);
    }
  }

  /** Returns the findings, without the differences of tables that are gone or accepted. */
  report(tables: DueTables): SecondaryFindings[] {
    const allEqualUntil = tables.equalUntil;
    return [...this.#known.values()].map((known) => {
      const { uuid, clonedAt, differences } = known;
      const isOnline = this.#online.includes(known);
      if (isOnline) known.equalUntil = allEqualUntil ?? known.equalUntil;
      for (const key of differences.keys()) if (!tables.has(key)) differences.delete(key);
      const all = [...differences.values()];
      const differsAfter = all.reduce((least, { after }) => Math.min(least, after ?? Number.NaN), Infinity);
      return {
        uuid,
        ...(clonedAt !== undefined && { clonedAt }),
        ...(known.equalUntil !== undefined && { equalUntil: known.equalUntil }),
        count: all.length,
        tables: all.slice(0, MAX_NAMED_TABLES).map(({ after: _, ...named }) => named),
        ...(Number.isFinite(differsAfter) && { differsAfter }),
      };
    });
  }
}

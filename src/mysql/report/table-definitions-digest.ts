/** Parses the digest of a member's table definitions, and compares the digests of two members. */

import { readValue } from '../agent-protocol/agent-published-values.ts';
import type { Tables } from '../agent-protocol/table-check-codecs.ts';
import { contains, type GtidSet, isGtidSet, parseGtidSet } from '../gtid.ts';
import type { SuccessfulReport } from '../members-interface.ts';
import { shownName } from '../sql/quote.ts';

/**
 * A digest of a member's table definitions: the agent's `DatedDefinitions` with parsed GTID sets and
 * printable database names.
 */
export interface TableDigest extends Tables {
  readonly covers: GtidSet;
  readonly within: GtidSet;
  /** The digest of each database's tables, or undefined if there are too many databases to list. */
  readonly databases: ReadonlyMap<string, Tables> | undefined;
}

export function tableDigest(report: SuccessfulReport | undefined): TableDigest | undefined {
  const published = report?.state === 'ONLINE' ? readValue(report.agent, 'table_digest') : undefined;
  if (!published || !isGtidSet(published.covers) || !isGtidSet(published.within)) return undefined;
  const { covers, within, databases } = published;
  return {
    ...published,
    covers: parseGtidSet(covers),
    within: parseGtidSet(within),
    databases: databases && new Map(databases.map(({ name, ...tables }) => [shownName(name), tables])),
  };
}

/**
 * True if two members have different table definitions although they have applied the same logged DDL. This
 * does not need equal GTID sets, which the members of a busy group never have.
 */
export const provablyDiffer = (a: TableDigest | undefined, b: TableDigest | undefined): boolean =>
  !!a && !!b && a.digest !== b.digest && contains(a.covers, b.within) && contains(b.covers, a.within);

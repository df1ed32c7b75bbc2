/** The digest of a member's table definitions, and when two of them may be compared. */
import { contains, type GtidSet, isGtidSet, parseGtidSet } from '../gtid.ts';
import type { MemberAnswer } from '../members.ts';
import type { Tables } from '../protocol/tables.ts';
import { readValue } from '../protocol/values.ts';
import { shownName } from '../sql/quote.ts';

/** DatedDefinitions, ready to compare and to show. */
export interface TableDigest extends Tables {
  readonly covers: GtidSet;
  readonly within: GtidSet;
  /** Undefined when there are too many to list. */
  readonly databases: ReadonlyMap<string, Tables> | undefined;
}

export function tableDigest(answer: MemberAnswer | undefined): TableDigest | undefined {
  const published = answer?.state === 'ONLINE' ? readValue(answer.agent, 'table_digest') : undefined;
  if (!published || !isGtidSet(published.covers) || !isGtidSet(published.within)) return undefined;
  const { covers, within, databases } = published;
  return {
    ...published,
    covers: parseGtidSet(covers),
    within: parseGtidSet(within),
    databases: databases && new Map(databases.map(({ name, ...tables }) => [shownName(name), tables])),
  };
}

/** Both reflect the same logged DDL, and still differ. That takes no moment with equal GTID sets, which a busy group never has. */
export const provablyDiffer = (a: TableDigest | undefined, b: TableDigest | undefined): boolean =>
  !!a && !!b && a.digest !== b.digest && contains(a.covers, b.within) && contains(b.covers, a.within);

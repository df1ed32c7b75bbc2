/**
 * Derives from the member reports which transactions the group has executed, and which members can serve the
 * binary log. This file does no I/O.
 */
import { quorateGroup } from '../../mysql/group/group-from-majority-view.ts';
import { count, type GtidSet, intersection, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import type { Member, MemberReport } from '../../mysql/members-interface.ts';

export interface BinlogSource {
  readonly member: Member;
  /** The member's MySQL version, from `SELECT @@version`. */
  readonly version: string;
  readonly executed: GtidSet;
}

export interface BinlogSources {
  /** The transactions that the group has executed, all of which must be archived. */
  readonly executed: GtidSet;
  /**
   * The transactions that every ONLINE member has executed. Any later backup contains at least these,
   * whichever member it copies.
   */
  readonly common: GtidSet;
  /**
   * The transactions that any ONLINE member has executed or received. They include everything archived,
   * unless the volumes were rolled back.
   */
  readonly known: GtidSet;
  /**
   * The ONLINE members in order of preference: secondaries with the least lag first, and the primary last.
   */
  readonly members: readonly BinlogSource[];
}

/**
 * Returns the members to read from and their GTID sets, or undefined if no group has quorum. `reports` has
 * one report for each member, in the same order.
 */
export function sourcesIn(
  members: readonly Member[],
  reports: readonly MemberReport[],
): BinlogSources | undefined {
  const group = quorateGroup(reports, undefined);
  const online = members.flatMap((member, index) => {
    const report = group?.reporters.find((reporter) => reporter === reports[index]);
    if (report?.state !== 'ONLINE') return [];
    const executed = parseGtidSet(report.executed);
    const received = parseGtidSet(report.received);
    return { member, version: report.version, isPrimary: report.uuid === group?.primary, executed, received };
  });
  const [first, ...others] = online.map(({ executed }) => executed);
  if (!first) return undefined;
  const executed = online.find(({ isPrimary }) => isPrimary)?.executed ?? union(first, ...others);
  const missing = (source: BinlogSource): number => count(subtract(executed, source.executed));
  return {
    executed,
    common: others.reduce(intersection, first),
    known: union(...online.flatMap((one) => [one.executed, one.received])),
    // Prefer secondaries, to keep load off the primary.
    members: online.toSorted((a, b) => Number(a.isPrimary) - Number(b.isPrimary) || missing(a) - missing(b)),
  };
}

/** What a group has executed, and which of its members can tell the log. Pure. */
import { quorateGroup } from '../../mysql/group/group.ts';
import { count, type GtidSet, parseGtidSet, subtract, union } from '../../mysql/gtid.ts';
import type { Member, MemberReport } from '../../mysql/members.ts';

export interface Source {
  readonly member: Member;
  /** `SELECT @@version`. */
  readonly version: string;
  readonly executed: GtidSet;
}

export interface Sources {
  /** What the group has executed. All of it belongs into the bucket. */
  readonly executed: GtidSet;
  /** What each member has executed by now. A backup that is made later holds at least this, whichever member it copies. */
  readonly common: GtidSet;
  /** What some member has executed or will execute. Whatever is archived is among it, unless the volumes went back to an earlier state. */
  readonly known: GtidSet;
  /** Best first. */
  readonly members: readonly Source[];
}

/** `reports`: one for each of the members, in their order. Undefined while no group works. */
export function sourcesIn(members: readonly Member[], reports: readonly MemberReport[]): Sources | undefined {
  const group = quorateGroup(reports, undefined);
  const online = members.flatMap((member, index) => {
    const answer = group?.reporters.find((reporter) => reporter === reports[index]);
    if (answer?.state !== 'ONLINE') return [];
    const [executed, received] = [parseGtidSet(answer.executed), parseGtidSet(answer.received)];
    return { member, version: answer.version, isPrimary: answer.uuid === group?.primary, executed, received };
  });
  const [first, ...others] = online.map(({ executed }) => executed);
  if (!first) return undefined;
  const executed = online.find(({ isPrimary }) => isPrimary)?.executed ?? union(first, ...others);
  const missing = (source: Source): number => count(subtract(executed, source.executed));
  return {
    executed,
    common: others.reduce(intersection, first),
    known: union(...online.flatMap((one) => [one.executed, one.received])),
    // the primary has enough to do
    members: online.toSorted((a, b) => Number(a.isPrimary) - Number(b.isPrimary) || missing(a) - missing(b)),
  };
}

const intersection = (a: GtidSet, b: GtidSet): GtidSet => subtract(a, subtract(a, b));

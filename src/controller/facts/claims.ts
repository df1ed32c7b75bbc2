/** The volumes that a cluster's data is on. A member on another volume is another member under the same name. */
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION, parsePodName, podName } from '../../api/names.ts';
import { isFromVelero } from '../../api/velero.ts';
import { type Identity, identityOf, type Live } from '../../kubernetes/cluster.ts';
import { inSomeGroup, newestTimeline } from '../../mysql/group/group.ts';
import type { MemberAnswer, MemberReport } from '../../mysql/members.ts';

/** The volume claim of a member, which may stay when the member goes. */
export interface Claim {
  readonly ordinal: number;
  /** Name of its member. */
  readonly name: string;
  /** Uid of the claim: a claim that was made anew is another volume. */
  readonly volume: string;
  /** In milliseconds since 1970. */
  readonly createdAt: number;
  /** Restored, or older than this Mysql: it may hold transactions of an earlier one of the same name. */
  readonly hasHistory: boolean;
  /** When the user gave up the data on it, in milliseconds since 1970. */
  readonly declaredLostAt: number | undefined;
  readonly identity: Identity;
}

export function claimFrom(mysql: Mysql, live: Live<PersistentVolumeClaim>): Claim | undefined {
  const { name, uid, annotations } = live.metadata;
  const ordinal = parsePodName(name)?.ordinal;
  if (ordinal === undefined) return undefined;
  const declaredLost = annotations?.[ANNOTATION.givenUp];
  return {
    ordinal,
    name: podName(mysql.metadata.name, ordinal),
    volume: uid,
    createdAt: createdAt(live),
    // also when a time cannot be read
    hasHistory: !(createdAt(live) >= createdAt(mysql)) || isFromVelero(live),
    declaredLostAt: declaredLost === undefined ? undefined : Date.parse(declaredLost),
    identity: identityOf('PersistentVolumeClaim', live),
  };
}

const createdAt = ({ metadata }: Live): number => Date.parse(metadata.creationTimestamp ?? '');

/** The members whose volumes are marked as declared lost. */
export const markedNames = (claims: readonly Claim[]): readonly string[] =>
  claims.filter(({ declaredLostAt }) => declaredLostAt !== undefined).map(({ name }) => name);

/**
 * The members that still hold data that the user gave up, in whatever group they are. The group was started without this data, and has used the
 * GTIDs of its last transactions for other transactions since. So their GTIDs prove nothing (docs/adr/0012). An empty member is on a new volume,
 * and a clone since then has replaced all data, unless it came from an earlier timeline.
 */
export function lostMembers(claims: readonly Claim[], reports: readonly MemberReport[]): ReadonlySet<string> {
  const marked = markedNames(claims);
  if (marked.length === 0) return new Set();
  const answers = reports.filter((report) => report.answered);
  const current = newestTimeline(answers.filter((one) => inSomeGroup(one) && !marked.includes(one.name)));
  const isReplaced = (answer: MemberAnswer, since: number): boolean =>
    (answer.halfCloned && !inSomeGroup(answer)) ||
    (answer.executed === '' && answer.received === '') ||
    (answer.clonedAt !== undefined && answer.clonedAt > since && newestTimeline([answer]) >= current);
  return new Set(
    claims.flatMap(({ name, declaredLostAt }) => {
      const answer = answers.find((one) => one.name === name);
      return declaredLostAt === undefined || (answer && isReplaced(answer, declaredLostAt)) ? [] : name;
    }),
  );
}

/** Without the answers of groups that consist of members that were declared lost. */
export function withoutLostGroups(
  reports: readonly MemberReport[],
  declaredLost: ReadonlySet<string>,
): readonly MemberReport[] {
  const answers = reports.filter((report) => report.answered);
  const views = new Set(answers.filter(({ name }) => !declaredLost.has(name)).map(({ viewId }) => viewId));
  return answers.filter(({ viewId }) => views.has(viewId));
}

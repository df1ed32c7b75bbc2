/**
 * Interprets the members' volume claims, and finds the members whose data the user has declared lost. A
 * member with a new volume counts as a different member, although its name is the same.
 */
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION, parsePodName, podName } from '../../api/object-names-labels-and-ports.ts';
import { isFromVelero } from '../../api/velero-labels.ts';
import { type Identity, identityOf, type Live } from '../../kubernetes/client-interface.ts';
import { inSomeGroup, newestTimeline } from '../../mysql/group/group-from-majority-view.ts';
import type { MemberReport, SuccessfulReport } from '../../mysql/members-interface.ts';

/** A member's PersistentVolumeClaim, which can outlive the member. */
export interface Claim {
  readonly ordinal: number;
  /** The name of the claim's member. */
  readonly name: string;
  /** The claim's UID. It identifies the volume, since a re-created claim has the same name. */
  readonly volume: string;
  /** When the claim was created, in milliseconds since 1970. */
  readonly createdAt: number;
  /**
   * True if Velero restored the claim or it is older than this Mysql. It may then hold transactions of an
   * earlier Mysql with the same name.
   */
  readonly mayHoldEarlierData: boolean;
  /** When the user declared the volume's data lost, in milliseconds since 1970. */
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
    // The comparison is negated so that an unreadable timestamp (NaN) also gives true.
    mayHoldEarlierData: !(createdAt(live) >= createdAt(mysql)) || isFromVelero(live),
    declaredLostAt: declaredLost === undefined ? undefined : Date.parse(declaredLost),
    identity: identityOf('PersistentVolumeClaim', live),
  };
}

const createdAt = ({ metadata }: Live): number => Date.parse(metadata.creationTimestamp ?? '');

/** Returns the names of the members whose volumes are marked as declared lost. */
export const declaredLostNames = (claims: readonly Claim[]): readonly string[] =>
  claims.filter(({ declaredLostAt }) => declaredLostAt !== undefined).map(({ name }) => name);

/**
 * Returns the members that still hold data which the user has declared lost, whichever group they are in. The
 * group was bootstrapped without that data and has since reused its last GTIDs for other transactions, so
 * comparing GTIDs proves nothing (docs/adr/0012).
 *
 * The data counts as replaced if the member is empty, which means a new volume, or if it has been cloned
 * since, unless the clone came from an earlier timeline.
 */
export function lostMembers(claims: readonly Claim[], reports: readonly MemberReport[]): ReadonlySet<string> {
  const marked = declaredLostNames(claims);
  if (marked.length === 0) return new Set();
  const responding = reports.filter((report) => report.answered);
  const current = newestTimeline(responding.filter((one) => inSomeGroup(one) && !marked.includes(one.name)));
  const isReplaced = (report: SuccessfulReport, since: number): boolean =>
    (report.halfCloned && !inSomeGroup(report)) ||
    (report.executed === '' && report.received === '') ||
    (report.clonedAt !== undefined && report.clonedAt > since && newestTimeline([report]) >= current);
  return new Set(
    claims.flatMap(({ name, declaredLostAt }) => {
      const report = responding.find((one) => one.name === name);
      return declaredLostAt === undefined || (report && isReplaced(report, declaredLostAt)) ? [] : name;
    }),
  );
}

/**
 * Returns the reports of the responding members, except for groups whose responding members have all been
 * declared lost.
 */
export function withoutLostGroups(
  reports: readonly MemberReport[],
  declaredLost: ReadonlySet<string>,
): readonly MemberReport[] {
  const responding = reports.filter((report) => report.answered);
  const views = new Set(responding.filter(({ name }) => !declaredLost.has(name)).map(({ viewId }) => viewId));
  return responding.filter(({ viewId }) => views.has(viewId));
}

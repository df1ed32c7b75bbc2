/** The volumes that a cluster's data is on. A member on another volume is another member under the same name. */
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION, parsePodName, podName } from '../../api/names.ts';
import { type Identity, identityOf, type Live } from '../../kubernetes/cluster.ts';
import { type GtidSet, isEmpty } from '../../mysql/gtid.ts';
import type { MemberAnswer } from '../../mysql/members.ts';

/** The volume claim of a member, which may stay when the member goes. */
export interface Claim {
  readonly ordinal: number;
  /** Name of its member. */
  readonly name: string;
  /** Uid of the claim: a claim that was made anew is another volume. */
  readonly volume: string;
  /** Older than this Mysql: it may hold transactions of an earlier one of the same name. */
  readonly hasHistory: boolean;
  /** When the user gave up the data on it, in milliseconds since 1970. */
  readonly givenUpAt: number | undefined;
  readonly identity: Identity;
}

export function claimFrom(mysql: Mysql, live: Live<PersistentVolumeClaim>): Claim | undefined {
  const { name, uid, annotations } = live.metadata;
  const ordinal = parsePodName(name)?.ordinal;
  if (ordinal === undefined) return undefined;
  const givenUp = annotations?.[ANNOTATION.givenUp];
  return {
    ordinal,
    name: podName(mysql.metadata.name, ordinal),
    volume: uid,
    // also when a time cannot be read
    hasHistory: !(createdAt(live) >= createdAt(mysql)),
    givenUpAt: givenUp === undefined ? undefined : Date.parse(givenUp),
    identity: identityOf('PersistentVolumeClaim', live),
  };
}

const createdAt = ({ metadata }: Live): number => Date.parse(metadata.creationTimestamp ?? '');

/**
 * Whether a member still holds data that the user gave up. The group was started without this data, and has used the GTIDs of its last
 * transactions for other transactions since. So the member's GTIDs prove nothing (docs/adr/0012). An empty member is on a new volume, and a
 * clone since then has replaced all data.
 */
export function isGivenUp(
  claim: Claim | undefined,
  answer: MemberAnswer | undefined,
  transactions: GtidSet,
): boolean {
  if (claim?.givenUpAt === undefined || (answer && isEmpty(transactions))) return false;
  return answer?.clonedAt === undefined || answer.clonedAt <= claim.givenUpAt;
}

/** Computes all writes that bring a Mysql's owned objects and volume claims to their desired state. */

import type { PersistentVolumeClaim, Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { ANNOTATION, parsePodName, podName } from '../../api/object-names-labels-and-ports.ts';
import { SECRET_KEY, valueIn } from '../../api/secret-keys-and-values.ts';
import { isStopped, type SleepRecord } from '../../api/sleep-state-annotation.ts';
import { identityOf, type Live } from '../../kubernetes/client-interface.ts';
import { isFollowerGroup } from '../../mysql/group/follower-group-uuids.ts';
import { canPresentCertificate } from '../../mysql/member-from-pod.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
import { isSeeding } from '../features/backup/desired-restore.ts';
import { legacyScriptReaders } from './config-map-scripts.ts';
import { groupNameOf } from './credentials-secret.ts';
import type { ObjectChange } from './diff-live-and-desired-object.ts';
import type { DesiredSettings, Membership } from './operator-settings-types.ts';
import { type BuildInput, hasOwnPooler, type LiveOwnedObjects, owned } from './owned-objects-table.ts';
import { isOurs } from './owner-references.ts';
import { updatedClaim } from './update-volume-claims.ts';
import type { TlsKeyPair } from './validate-tls-key-pair.ts';
import { volumeSize } from './volume-size.ts';

interface Found extends Pick<BuildInput, 'passwords'> {
  readonly mysql: Mysql;
  readonly children: LiveOwnedObjects;
  readonly claims: readonly Live<PersistentVolumeClaim>[];
  readonly pods?: readonly Live<Pod>[];
  readonly reports?: readonly MemberReport[];
  readonly jobs: { readonly image: string | undefined; readonly pods?: readonly Live<Pod>[] };
  readonly pair: TlsKeyPair | undefined;
  readonly warnings?: Readonly<Record<string, string>>;
  readonly sleepRecord?: SleepRecord | undefined;
}

/**
 * Returns the necessary writes in the order in which to execute them. The list is empty if everything is up
 * to date.
 */
export function planObjectChanges(
  { mysql, children, claims, pods = [], reports = [], jobs, pair, sleepRecord, warnings, passwords }: Found,
  membership: Membership,
  settings: DesiredSettings,
): readonly ObjectChange[] {
  const liveName = valueIn(children.secret, SECRET_KEY.groupName);
  const isAbandoned = isFollowerGroup(liveName) && startsAfresh(mysql, claims, pods);
  const groupName = isAbandoned || isSeeding(mysql, claims) ? groupNameOf(mysql) : liveName;
  const canVerify = pods.every((pod) => canPresentCertificate(mysql, pod));
  const liveDoorbell = children.doorbell && isOurs(mysql, children.doorbell) ? children.doorbell : undefined;
  const input = {
    mysql,
    membership,
    settings,
    groupName,
    passwords,
    image: jobs.image,
    pair,
    canVerify,
    liveDoorbell,
    membersPolicy: children.membersPolicy,
    forPooler: hasOwnPooler(mysql, children) ? children : undefined,
    podRefusal: warnings?.[children.statefulSet?.metadata.uid ?? ''],
    legacyScriptReaders: legacyScriptReaders(children.statefulSet, pods, jobs.pods ?? []),
    declaredLost: claims.flatMap((claim) => lostMember(mysql, claim) ?? []),
    isStopped: isStopped(sleepRecord),
  };
  const size = volumeSize(mysql, claims, reports);
  return [
    ...owned
      // If the credentials Secret still has the group name of a deleted follower, do not write the
      // StatefulSet yet. Should the Secret's update fail, the new members would start with that name and keep
      // it permanently.
      .filter(([child]) => !(isAbandoned && child === 'statefulSet'))
      .flatMap(([child, { change }]) => change(input, children[child]) ?? []),
    ...claims.flatMap((live): ObjectChange[] => {
      const kind = 'PersistentVolumeClaim';
      const object = updatedClaim(mysql, live, size);
      return object ? [{ do: 'apply', kind, object, live: identityOf(kind, live) }] : [];
    }),
  ];
}

/**
 * True if the Mysql is not a follower and has no pods or data yet. A follower's group name in its Secret is
 * then left over from an earlier Mysql whose volumes are gone.
 */
const startsAfresh = (
  { spec, status }: Mysql,
  claims: readonly Live<PersistentVolumeClaim>[],
  pods: readonly Live<Pod>[],
): boolean =>
  !spec.follow &&
  !status?.bootstrap &&
  pods.length === 0 &&
  claims.every(({ metadata }) => metadata.deletionTimestamp ?? metadata.annotations?.[ANNOTATION.restoring]);

function lostMember(mysql: Mysql, { metadata }: Live<PersistentVolumeClaim>): string | undefined {
  const ordinal = parsePodName(metadata.name)?.ordinal;
  const isMarked = metadata.annotations?.[ANNOTATION.givenUp] !== undefined;
  return isMarked && ordinal !== undefined ? podName(mysql.metadata.name, ordinal) : undefined;
}

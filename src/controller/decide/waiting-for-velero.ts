/**
 * The rules that wait for Velero to finish restoring a Mysql. Velero creates a namespace's objects one by one
 * and skips those that exist, so a Secret or volume claim that the operator created first would displace the
 * real one.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf } from '../../api/kubernetes-object.ts';
import {
  ANNOTATION,
  certificateName,
  claimName,
  secretName,
} from '../../api/object-names-labels-and-ports.ts';
import { isFromVelero } from '../../api/velero-labels.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import type { Action } from '../actions/action.ts';
import { isOwnedBy } from '../desired/owner-references.ts';
import type { Facts } from '../facts/facts.ts';
import { emptyVeleroClaims } from './legacy/detect-empty-velero-claims.ts';
import type { Rule } from './rule-types.ts';
import { createdAt, joinedObjectNames, waitingForVeleroConclusion } from './velero-wait-message.ts';

/**
 * How long after the Mysql's creation the reconciler polls for restored Secrets and claims, which send no
 * events. Afterwards the resync takes over.
 */
const REQUEUE_MS = 600_000;
/** The init container that holds a pod while Velero copies files to its volumes. */
const COPY_CONTAINER = 'restore-wait';

const isUnstarted = ({ observed, bootstrapRecord }: Facts): boolean =>
  isFromVelero(observed.mysql) && !bootstrapRecord;

/**
 * Holds back all work on a Mysql that Velero has restored, until its Secrets and volumes are there. The rule
 * never matches once the Mysql owns a StatefulSet, so that a hibernated Mysql can resume with more members
 * than it has volumes.
 */
export const waitingForVelero: Rule = (facts) => {
  const { mysql, children } = facts.observed;
  if (!isUnstarted(facts) || (children.statefulSet && isOwnedBy(mysql, children.statefulSet)))
    return undefined;
  return emptyVeleroClaims(facts) ?? unfinishedCopy(facts) ?? missingObjects(facts);
};

/**
 * Matches if a restored claim is annotated as still being filled by a restore or seed Job. The volume may be
 * newer than that annotation, and a new Job would overwrite its data.
 */
const unfinishedCopy: Rule = (facts) => {
  const marked = facts.observed.claims.filter(({ metadata }) => metadata.annotations?.[ANNOTATION.restoring]);
  if (marked.length === 0) return undefined;
  return waitingForVeleroConclusion(
    facts,
    `${joinedObjectNames(marked)} was backed up before it had its first data. Restore a later backup. To copy the data ` +
      'again and lose what the volume holds',
  );
};

const missingObjects: Rule = (facts) => {
  const { name, size, claims, at } = facts;
  const { mysql, children, pods } = facts.observed;
  const missing = [
    ...(children.secret ? [] : [`Secret ${secretName(name)}`]),
    ...(children.tls ? [] : [`Secret ${certificateName(name)}`]),
    // Wait for at least one claim even at size 0. A hibernated follower without claims would be taken for a
    // new one, and would get a new group name.
    ...Array.from({ length: Math.max(size, facts.membership.replicas, 1) }, (_, ordinal) => ordinal)
      .filter((ordinal) => !claims.some((claim) => claim.ordinal === ordinal))
      .map((ordinal) => `volume claim ${claimName(name, ordinal)}`),
    ...pods.filter(awaitsFiles).map(({ metadata }) => `the files of ${metadata.name}`),
  ];
  if (missing.length === 0) return undefined;
  return waitingForVeleroConclusion(
    facts,
    `Waiting for Velero to restore ${missing.join(', ')}. To go on with new passwords, a new CA or empty ` +
      'volumes in place of what is missing',
    at.getTime() - createdAt(mysql) < REQUEUE_MS,
  );
};

/**
 * True while Velero is still copying files into the pod's volumes. A replacement pod would start on an
 * incomplete copy.
 */
const awaitsFiles = ({ spec, status }: Pod): boolean =>
  (spec?.initContainers ?? []).some(({ name }) => name === COPY_CONTAINER) &&
  status?.initContainerStatuses?.find(({ name }) => name === COPY_CONTAINER)?.state?.terminated?.exitCode !==
    0;

/**
 * Matches if all volumes of a Mysql that Velero restored are empty, which happens when Velero has no
 * snapshots of them. A Mysql that has ever served has at least one transaction, its timeline marker.
 */
export const restoredEmpty: Rule = (facts) =>
  isUnstarted(facts) && facts.bootstrapPlan?.isEmpty && facts.bootstrapPlan.allTransactions.size === 0
    ? waitingForVeleroConclusion(
        facts,
        'Velero has restored this Mysql, but its volumes are empty. Restore it with its volumes, or from its ' +
          'own backup (docs/user/velero.md). To begin with an empty database instead',
      )
    : undefined;

/**
 * A non-disruptive step that deletes Job pods which Velero has restored. No Job adopts such a pod and it
 * cannot use its scratch claim, so it would count as running forever.
 */
export const deleteRestoredJobPods = ({ observed }: Facts): readonly Action[] =>
  observed.jobs.pods
    .filter((pod) => isFromVelero(pod) && !controllerOf(pod) && !pod.metadata.deletionTimestamp)
    .map((pod) => ({ do: 'delete', target: identityOf('Pod', pod) }));

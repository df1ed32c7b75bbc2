/**
 * The steps that are safe in any state, such as labelling pods, repairing owned objects and joining members.
 * Every reconcile runs them in the order of `steps`. Paused allows none of them, Invalid writes no owned
 * objects, and a name conflict may forbid some (desired/owned-objects-table.ts).
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { ANNOTATION, connectionSecretName, LABEL } from '../../api/object-names-labels-and-ports.ts';
import { finishedAtMs } from '../../api/pod-termination-times.ts';
import { fieldOf, presentUsers } from '../../api/spec-users.ts';
import { millisOf } from '../../api/timestamp.ts';
import { identityOf, type Live } from '../../kubernetes/client-interface.ts';
import type { Action } from '../actions/action.ts';
import { poolerServiceIn, userConnectionSecret, withPoolerKeys } from '../desired/connection-secret.ts';
import { withDigest } from '../desired/detect-object-drift.ts';
import { objectChangeFor } from '../desired/diff-live-and-desired-object.ts';
import { mustAwaitRevision } from '../desired/equivalent-pod-revisions.ts';
import type { DesiredSettings, Membership } from '../desired/operator-settings-types.ts';
import { type AllowedWork, owned } from '../desired/owned-objects-table.ts';
import { isOurs } from '../desired/owner-references.ts';
import { planObjectChanges } from '../desired/plan-changes.ts';
import { withTrackedMetadata } from '../desired/secret-and-pvc-common-metadata.ts';
import { isCloneUnderWay, joinsByClone } from '../facts/clones-in-progress.ts';
import type { Facts } from '../facts/facts.ts';
import { runningPods } from '../facts/finished-job-outcomes.ts';
import { isInJoinBackoff, isStuckApplying } from '../facts/join-backoff.ts';
import { isErrant, isResponding, type MemberView } from '../facts/member-view.ts';
import { stuckPodOf } from '../facts/pending-jobs.ts';
import { mustPostponePodCreation } from '../facts/postpone-pod-creation.ts';
import { declaredLostNames } from '../facts/volume-claims-and-lost-members.ts';
import { isTakingOver } from '../facts/write-blockers.ts';
import { renewToken } from '../features/agent/decide-token-renewal.ts';
import {
  backupDueNow,
  backupJobFromCronJob,
  isPremature,
} from '../features/backup/desired-automatic-backup-triggers.ts';
import { verificationDue } from '../features/backup/desired-recheck-after-mismatch.ts';
import { joinerOf } from '../features/catch-up/decide-recovery.ts';
import { annotateFollowSettings } from '../features/follow/decide.ts';
import { readersOf } from '../features/lag/decide.ts';
import { withKnownCut, yieldsToOtherEnd } from '../features/links/decide.ts';
import { reachesOnlySome } from '../features/links/facts.ts';
import { setUpPooler } from '../features/pooler/decide-setup-and-switchover-announcement.ts';
import { serviceSelectorPatches } from '../features/sleep/decide-service-selectors.ts';
import {
  isUpdatePostponedBySleep,
  removeSleepRecord,
} from '../features/sleep/decide-statefulset-sleep-annotation.ts';
import { isWakeUnrecorded } from '../features/sleep/facts.ts';
import { annotateConfig } from './await-config-validation.ts';
import { withCompletedRequests } from './complete-annotation-requests.ts';
import { setFence } from './enforce-read-only.ts';
import { revokeRouting, unmarkRebuilt } from './fence-members-declared-lost.ts';
import { patchCommonMetadata } from './patch-common-metadata.ts';
import { memberToRebuild, rebuildRequestRemovedEvent } from './rebuilding.ts';
import { deleteRestoredJobPods } from './waiting-for-velero.ts';

interface Plan {
  readonly membership: Membership;
  /** True if the state is transitional, and so may change within seconds. */
  readonly isUnderWay: boolean;
  /** True if the matching rule starts a clone of a member in this reconcile. */
  readonly isRebuilding: boolean;
  readonly settings: DesiredSettings;
}
type Step = (facts: Facts, plan: Plan) => readonly Action[];

/**
 * Updates the pod labels by which the Services select, to match the roles that the group's majority reports.
 */
const relabel: Step = (facts) =>
  // Label the primary first, because kube-proxy may delay the changes after the first by a second.
  [...new Set([facts.primary ?? [], facts.memberViews].flat())].flatMap((view): Action[] => {
    const wanted = wantedLabels(facts, view);
    const { pod } = view;
    if (!wanted || !pod) return [];
    const live = pod.metadata.labels ?? {};
    const labels = { [LABEL.role]: wanted.role, [LABEL.reads]: wanted.reads };
    return Object.entries(labels).every(([key, value]) => (live[key] ?? null) === value)
      ? []
      : [{ do: 'relabel', target: identityOf('Pod', pod), labels }];
  });

interface Wanted {
  readonly role: 'primary' | 'secondary' | null;
  readonly reads: 'true' | null;
}
const NONE: Wanted = { role: null, reads: null };

/**
 * Returns the routing labels that a member should have, or undefined to leave them unchanged. In a group, the
 * majority's view decides. Without a group, only a member that reports itself down loses its labels, because
 * a fault between the operator and the members must not take a Service down. A member that was declared lost
 * never has these labels.
 */
function wantedLabels(facts: Facts, view: MemberView): Wanted | undefined {
  if (view.declaredLost) return NONE;
  if (!facts.group) {
    const up = view.report?.state === 'ONLINE' || view.report?.state === 'RECOVERING';
    return view.report && !up ? NONE : undefined;
  }
  if (!view.inGroup || view.state !== 'ONLINE') return NONE;
  const isPrimary = view.ordinal === facts.primary?.ordinal;
  return {
    role: isPrimary ? 'primary' : 'secondary',
    reads: readersOf(facts).includes(view) ? 'true' : null,
  };
}

/**
 * Writes the owned objects that are missing or differ from their desired state. Objects of another owner are
 * left alone.
 */
const applyOwned: Step = (facts, { membership, settings }) => {
  const { mysql, children } = facts.observed;
  return planObjectChanges(facts.observed, membership, settings).filter(
    (change) =>
      !facts.foreign.some(({ what }) => what === `${change.kind} ${change.object.metadata.name}`) &&
      !isUpdatePostponedBySleep(facts, change) &&
      !(change.kind === 'Role' && revokeRouting(facts, { membership }).length > 0) &&
      !(
        change.kind === 'StatefulSet' &&
        (mustPostponePodCreation(facts) ||
          mustAwaitRevision(mysql, children.statefulSet, change.object as StatefulSet))
      ),
  );
};

/**
 * Deletes owned objects that the spec no longer needs. The doorbell, which holds the connections of a
 * sleeping Mysql, is kept while the Services route to it.
 */
const deleteUnwanted: Step = ({ observed: { mysql, children, sleepRecord } }) =>
  owned.flatMap(([child, { kind, isWanted }]): Action[] => {
    const live = child === 'doorbell' && sleepRecord ? undefined : children[child];
    return live && !(isWanted?.(mysql) ?? true) && isOurs(mysql, live)
      ? [{ do: 'delete', target: identityOf(kind, live) }]
      : [];
  });

/**
 * The maximum time that a due backup waits for members to join. A member that has not joined by then may
 * never do so.
 */
const MAX_BACKUP_DELAY_MS = 300_000;

/**
 * Creates a Job for a backup that should not wait for the schedule, such as the first one, or one after a gap
 * in the binlog archive. Joining members take priority, because each donor serves only one clone at a time.
 */
const backUp: Step = ({ observed, protection, online }, { isUnderWay }) => {
  const { mysql, jobs, children, dueBackup, at } = observed;
  if (online.length === 0 || !dueBackup || dueBackup.job) return [];
  if (isPremature(dueBackup, at)) return [];
  // At size 0, the change that is under way is the hibernation, which waits for this backup.
  const mayDelay = isUnderWay && mysql.spec.size > 0;
  if (mayDelay && at.getTime() - dueBackup.since < MAX_BACKUP_DELAY_MS) return [];
  const isRunning = runningPods(jobs.pods, 'backup').length > 0;
  // Check again that the backup is due, because a backup Job may have finished since the status was written.
  const good = protection.status?.lastSuccessfulBackup;
  if (isRunning || backupDueNow(mysql, children.backupJob, good, at)?.name !== dueBackup.name) return [];
  const object = children.backupJob && backupJobFromCronJob(mysql, children.backupJob, dueBackup.name);
  return object ? [{ do: 'create', kind: 'Job', object }] : [];
};

/**
 * Creates a Job that verifies the next backup after a verification has found rows that differ from the
 * database. Only another comparison clears that finding, and the next scheduled one may be a week away.
 */
const verifyAgain: Step = ({ observed: { mysql, jobs, children }, protection, online }) => {
  const name = verificationDue(mysql, protection.status);
  const { verifyJob: cronJob } = children;
  if (!name || online.length === 0 || !cronJob || !isOurs(mysql, cronJob)) return [];
  if (jobs.names?.includes(name) || runningPods(jobs.pods, 'verify').length > 0) return [];
  const object = backupJobFromCronJob(mysql, cronJob, name);
  return object ? [{ do: 'create', kind: 'Job', object }] : [];
};

/**
 * Deletes finished backup and verification pods once the status has their results, because each holds a
 * scratch volume as large as the data. The pod of the last failure is kept until a later run succeeds, since
 * its log may say more than its termination message.
 */
const deleteFinishedJobPods: Step = ({ observed: { mysql, jobs } }) => {
  const { seenUntil = '', lastSuccessfulBackup: good, lastVerified: verified } = mysql.status?.backup ?? {};
  const runs = jobs.pods.filter(
    (pod) =>
      pod.metadata.labels?.[LABEL.job] !== 'restore' &&
      finishedAtMs(pod) > 0 &&
      !pod.metadata.deletionTimestamp,
  );
  const lastFailure = runs
    .filter(({ status }) => status?.phase === 'Failed')
    .toSorted((a, b) => finishedAtMs(b) - finishedAtMs(a))[0];
  const lastSuccessAt = Math.max(...[good?.time, verified?.time].map(millisOf));
  // Keep the failed pod while a row difference is reported, because only its log lists all tables that
  // differ.
  const isDifferent = mysql.status?.backup?.difference !== undefined;
  const isWorthReading = (pod: Live<Pod>) =>
    pod === lastFailure && (isDifferent || finishedAtMs(pod) > lastSuccessAt);
  return runs
    .filter((pod) => finishedAtMs(pod) <= (Date.parse(seenUntil) || 0) && !isWorthReading(pod))
    .map((pod) => ({ do: 'delete', target: identityOf('Pod', pod) }));
};

/** How long a Job waits for a lost node to return after Kubernetes has given up on the Job's pod. */
const LOST_NODE_TIMEOUT_MS = 300_000;

/**
 * Deletes backup and verification Jobs whose pod is stuck on a lost node. Such a Job neither replaces the pod
 * nor fails, and it keeps its CronJob from starting another. A restore Job is kept, because its pod may still
 * write to the member's volume.
 */
const abandonLostJobs: Step = ({ observed }) =>
  observed.jobs.idle.flatMap(({ job, pod }): Action[] => {
    if (pod) return [];
    const kind = stuckPodOf(job, observed, LOST_NODE_TIMEOUT_MS)?.metadata.labels?.[LABEL.job];
    return kind === 'backup' || kind === 'verify' ? [{ do: 'delete', target: identityOf('Job', job) }] : [];
  });

/**
 * Joins members that are OFFLINE or in ERROR to the existing group, unless they are to be removed, have
 * errant transactions, an incomplete clone or a volume that hangs. A restarted member waits until the group
 * has expelled its old entry, because the group would refuse it until then. Repeated failures are retried
 * with backoff. Members that need a clone join one at a time.
 */
const join: Step = (facts, { isRebuilding }) => {
  const { online, staying } = facts;
  const seeds = online.flatMap((view) => view.member ?? []);
  if (seeds.length === 0) return [];
  if (facts.follow?.holdsJoins) return [];
  const joiners = staying.filter(isResponding).filter((view) => {
    const { report } = view;
    return (
      !view.listed &&
      !view.deleting &&
      (report.state === 'OFFLINE' || report.state === 'ERROR') &&
      !report.cloning &&
      !view.halfCloned &&
      view.disk !== 'Stalled' &&
      !reachesOnlySome(view, facts) &&
      view !== memberToRebuild(facts) &&
      !isInJoinBackoff(report) &&
      !isStuckApplying(report) &&
      !(report.applierError && view.blocker) &&
      !declaredLostNames(facts.claims).includes(view.name) &&
      !isErrant(view)
    );
  });
  const cloners = joiners.filter((view) => joinsByClone(view, facts));
  const waiting = cloners.slice(isRebuilding || isCloneUnderWay(facts) ? 0 : 1);
  const due = joiners.filter(
    (view) => !waiting.includes(view) && !(isRebuilding && view.catchUp) && joinerOf(view, facts),
  );
  return due
    .filter((view) => !yieldsToOtherEnd(view, due, facts))
    .flatMap((view) => joinerOf({ ...view, member: withKnownCut(view) }, facts) ?? [])
    .map((member) => ({ do: 'join', member, seeds }));
};

/**
 * Applies spec.databases and spec.users on the primary when the spec or a password has changed, or when a
 * lock that delayed them is released.
 */
const setUsers: Step = ({ users, primary, readOnly }) =>
  users?.isDue &&
  !readOnly &&
  primary?.report &&
  !primary.report.fenced &&
  !isTakingOver(primary.report) &&
  primary.member
    ? [{ do: 'setUsers', primary: primary.member, wanted: users.wanted }]
    : [];

/**
 * Writes the connection Secret of each user. A new Secret is created at once, so that the pods which need it
 * can start. A changed password is written only after the server accepts it, so that applications do not fail
 * to log in with it.
 */
const writeConnectionSecrets: Step = ({ observed: { mysql, children, bindings }, users }) =>
  presentUsers(mysql).flatMap((user): Action[] => {
    const password = users?.wanted.users.find(({ name }) => name === user.name)?.password;
    if (!password) return [];
    const live = bindings[connectionSecretName(mysql.metadata.name, user.name)];
    const wanted = userConnectionSecret(
      mysql,
      user,
      password,
      children.tls,
      poolerServiceIn(mysql, children, live),
    );
    // A Secret left by a deleted Mysql of the same name blocks the name for a few seconds. The create then
    // fails, and is retried until that Secret is gone.
    if (!live || !isOurs(mysql, live)) {
      const object = withDigest(wanted);
      return [
        {
          do: 'create',
          kind: 'Secret',
          object: { ...object, metadata: withTrackedMetadata(mysql, object.metadata) },
        },
      ];
    }
    const isTaken = users.areSet && !(fieldOf('users', user) in users.refusedByServer);
    const due = isTaken ? wanted : withPoolerKeys(mysql, children, live);
    const change = due && objectChangeFor(mysql, 'Secret', due, live);
    return change ? [change] : [];
  });

const doneRequests = (facts: Facts): readonly string[] =>
  withCompletedRequests(facts).present.flatMap(({ annotation, state }) =>
    state === 'Done' ? annotation : [],
  );

const isWoken = ({ observed, group, size, annotations }: Facts): boolean =>
  ANNOTATION.wake in annotations && !observed.sleepRecord && (group !== undefined || size === 0);

/**
 * Removes the annotations of completed requests from the Mysql. The wake annotation is removed only once the
 * status shows the primary and the ONLINE members.
 */
const removeCompletedAnnotations: Step = (facts) => {
  const { observed, primary, online, rebuildRequest } = facts;
  const { status } = observed.mysql;
  const isReported = status?.primary === primary?.name && status?.nodes?.length === online.length;
  const endsWake = isWoken(facts) && isReported && !isWakeUnrecorded(facts);
  const completed = [...doneRequests(facts), ...(endsWake ? [ANNOTATION.wake] : [])];
  if (completed.length === 0) return [];
  const annotations = Object.fromEntries(completed.map((key) => [key, null]));
  const announcement =
    ANNOTATION.rebuild in annotations && rebuildRequest !== undefined && rebuildRequestRemovedEvent(facts);
  const target = identityOf('Mysql', observed.mysql);
  return [{ do: 'annotate', target, annotations, ...(announcement && { announcement }) }];
};

const steps: readonly Step[] = [
  relabel,
  revokeRouting,
  serviceSelectorPatches,
  removeSleepRecord,
  applyOwned,
  renewToken,
  deleteUnwanted,
  writeConnectionSecrets,
  patchCommonMetadata,
  backUp,
  verifyAgain,
  deleteFinishedJobPods,
  abandonLostJobs,
  deleteRestoredJobPods,
  unmarkRebuilt,
  join,
  setFence,
  setUsers,
  setUpPooler,
  annotateConfig,
  annotateFollowSettings,
  removeCompletedAnnotations,
];

/** The steps that write owned objects, which are skipped when the allowed work is `noObjects`. */
const OBJECT_STEPS: ReadonlySet<Step> = new Set([
  applyOwned,
  renewToken,
  deleteUnwanted,
  writeConnectionSecrets,
  patchCommonMetadata,
  backUp,
  verifyAgain,
]);

/** Returns the actions of the non-disruptive steps that are `allowed` in the current state. */
export const nonDisruptiveActions = (facts: Facts, plan: Plan, allowed: AllowedWork): readonly Action[] =>
  allowed === 'none'
    ? []
    : steps
        .filter((step) => allowed === 'all' || !OBJECT_STEPS.has(step))
        .flatMap((step) => step(facts, plan));

/**
 * True if the Mysql still has annotations of completed requests, which a later reconcile may have to remove.
 */
export const hasCompletedAnnotations = (facts: Facts, allowed: AllowedWork): boolean =>
  allowed !== 'none' && (isWoken(facts) || doneRequests(facts).length > 0);

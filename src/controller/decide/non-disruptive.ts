/**
 * Work that is harmless whatever the state is. All of these are done in every reconcile, in this order. Paused allows none of them, an invalid spec
 * writes no objects, and an object of somebody else may forbid some (desired/owned.ts).
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { endOf } from '../../api/ended.ts';
import { ANNOTATION, bindingName, LABEL } from '../../api/names.ts';
import { millisOf } from '../../api/timestamp.ts';
import { fieldOf, presentUsers } from '../../api/users.ts';
import { identityOf, type Live } from '../../kubernetes/cluster.ts';
import type { Action } from '../actions/action.ts';
import { binding, poolerServiceIn, withPoolerKeys } from '../desired/binding.ts';
import { changeTo } from '../desired/change.ts';
import { changes } from '../desired/changes.ts';
import { withTrackedMetadata } from '../desired/common-metadata.ts';
import { withDigest } from '../desired/digest.ts';
import { type AllowedWork, owned } from '../desired/owned.ts';
import { isOurs } from '../desired/owner.ts';
import { isTooEarly } from '../desired/revisions.ts';
import type { DesiredSettings, Membership } from '../desired/settings.ts';
import { isTakingOver } from '../facts/blocked.ts';
import { markedNames } from '../facts/claims.ts';
import { isCloneUnderWay, joinsByClone } from '../facts/clones.ts';
import type { Facts } from '../facts/facts.ts';
import { holdsBackPods } from '../facts/leftovers.ts';
import { isErrant, type MemberView } from '../facts/member-view.ts';
import { stuckPodOf } from '../facts/pending-jobs.ts';
import { isStuckApplying, mustWait } from '../facts/refusals.ts';
import { runningPods } from '../facts/runs.ts';
import { renewToken } from '../features/agent/decide-token.ts';
import { backupDueNow, backupNow, isPremature } from '../features/backup/desired-now.ts';
import { verificationDue } from '../features/backup/desired-restore-differs.ts';
import { noteFollow } from '../features/follow/decide.ts';
import { readersOf } from '../features/lag/decide.ts';
import { setUpPooler } from '../features/pooler/decide.ts';
import { dropNote, isHeldBack } from '../features/sleep/decide-note.ts';
import { route } from '../features/sleep/decide-routes.ts';
import { isWakeUnrecorded } from '../features/sleep/facts.ts';
import { noteConfig } from './configuring.ts';
import { revokeRouting, unmarkRebuilt } from './declared-lost.ts';
import { setFence } from './fencing.ts';
import { keepMetadata } from './metadata.ts';
import { endOfRequest, memberToRebuild } from './rebuilding.ts';
import { requestsAfter } from './requests.ts';
import { removeRestoredRuns } from './waiting-for-velero.ts';

interface Plan {
  readonly membership: Membership;
  /** The state may change within seconds. */
  readonly isUnderWay: boolean;
  /** The rule of this state clones a member. */
  readonly isRebuilding: boolean;
  readonly settings: DesiredSettings;
}
type Step = (facts: Facts, plan: Plan) => readonly Action[];

/** Pods carry the labels that the Services select by: the roles that the group's majority sees. */
const relabel: Step = (facts) =>
  // the primary first: kube-proxy may take up the next change only a second later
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
 * In a group, the majority decides. Without a group, a member that answers and is not up loses its labels. A member that is silent or says
 * that it is up keeps them: our own blindness must not take a Service down. A member that was declared lost never has any.
 */
function wantedLabels(facts: Facts, view: MemberView): Wanted | undefined {
  if (view.declaredLost) return NONE;
  if (!facts.group) {
    const up = view.answer?.state === 'ONLINE' || view.answer?.state === 'RECOVERING';
    return view.answer && !up ? NONE : undefined;
  }
  if (!view.inGroup || view.state !== 'ONLINE') return NONE;
  const isPrimary = view.ordinal === facts.primary?.ordinal;
  return {
    role: isPrimary ? 'primary' : 'secondary',
    reads: readersOf(facts).includes(view) ? 'true' : null,
  };
}

/** Owned objects that are missing or not as desired are written. An object of somebody else is left alone. */
const applyOwned: Step = (facts, { membership, settings }) => {
  const { mysql, children } = facts.observed;
  return changes(facts.observed, membership, settings).filter(
    (change) =>
      !facts.foreign.some(({ what }) => what === `${change.kind} ${change.object.metadata.name}`) &&
      !isHeldBack(facts, change) &&
      !(change.kind === 'Role' && revokeRouting(facts, { membership }).length > 0) &&
      !(
        change.kind === 'StatefulSet' &&
        (holdsBackPods(facts) || isTooEarly(mysql, children.statefulSet, change.object as StatefulSet))
      ),
  );
};

/** Objects that the spec no longer asks for. The doorbell stays while the Services lead to it. */
const remove: Step = ({ observed: { mysql, children, sleepNote } }) =>
  owned.flatMap(([child, { kind, isWanted }]): Action[] => {
    const live = child === 'doorbell' && sleepNote ? undefined : children[child];
    return live && !(isWanted?.(mysql) ?? true) && isOurs(mysql, live)
      ? [{ do: 'delete', target: identityOf(kind, live) }]
      : [];
  });

/** Milliseconds. A member that has not joined by then may never come. */
const MEMBERS_FIRST = 300_000;

/**
 * The first backup, and one after a gap in the archive, do not wait for the schedule. But new members go first, because each member serves a single
 * clone at a time.
 */
const backUp: Step = ({ observed, protection, online }, { isUnderWay }) => {
  const { mysql, jobs, children, dueBackup, at } = observed;
  if (online.length === 0 || !dueBackup || dueBackup.job) return [];
  if (isPremature(dueBackup, at)) return [];
  if (isUnderWay && at.getTime() - dueBackup.since < MEMBERS_FIRST) return [];
  const isRunning = runningPods(jobs.pods, 'backup').length > 0;
  // a run may have ended since the status was written
  const good = protection.status?.lastSuccessfulBackup;
  if (isRunning || backupDueNow(mysql, children.backupJob, good, at)?.name !== dueBackup.name) return [];
  const object = children.backupJob && backupNow(mysql, children.backupJob, dueBackup.name);
  return object ? [{ do: 'create', kind: 'Job', object }] : [];
};

/** Only a comparison clears a difference, and the schedule may be a week away. */
const verifyAgain: Step = ({ observed: { mysql, jobs, children }, protection, online }) => {
  const name = verificationDue(mysql, protection.status);
  const { verifyJob: cronJob } = children;
  if (!name || online.length === 0 || !cronJob || !isOurs(mysql, cronJob)) return [];
  if (jobs.names?.includes(name) || runningPods(jobs.pods, 'verify').length > 0) return [];
  const object = backupNow(mysql, cronJob, name);
  return object ? [{ do: 'create', kind: 'Job', object }] : [];
};

/**
 * The pod of a run keeps its scratch volume, which is as large as the data. It goes once the status tells what the run has done. Only of the last
 * failure the pod stays until a later run succeeds: its log may tell more than its termination message.
 */
const tidy: Step = ({ observed: { mysql, jobs } }) => {
  const { seenUntil = '', lastSuccessfulBackup: good, lastVerified: verified } = mysql.status?.backup ?? {};
  const runs = jobs.pods.filter(
    (pod) =>
      pod.metadata.labels?.[LABEL.job] !== 'restore' && endOf(pod) > 0 && !pod.metadata.deletionTimestamp,
  );
  const lastFailure = runs
    .filter(({ status }) => status?.phase === 'Failed')
    .toSorted((a, b) => endOf(b) - endOf(a))[0];
  const mendedAt = Math.max(...[good?.time, verified?.time].map(millisOf));
  // only the log has all tables that differ
  const isDifferent = mysql.status?.backup?.difference !== undefined;
  const isWorthReading = (pod: Live<Pod>) => pod === lastFailure && (isDifferent || endOf(pod) > mendedAt);
  return runs
    .filter((pod) => endOf(pod) <= (Date.parse(seenUntil) || 0) && !isWorthReading(pod))
    .map((pod) => ({ do: 'delete', target: identityOf('Pod', pod) }));
};

/** Milliseconds that a Job waits for a lost node, after Kubernetes has given its pod up. */
const NODE_RETURNS_WITHIN = 300_000;

/**
 * A Job whose pod never ends neither replaces it nor fails, and its CronJob starts no other. That of a restore stays: its pod may still write to
 * the member's volume.
 */
const abandonLostJobs: Step = ({ observed }) =>
  observed.jobs.idle.flatMap(({ job, pod }): Action[] => {
    if (pod) return [];
    const kind = stuckPodOf(job, observed, NODE_RETURNS_WITHIN)?.metadata.labels?.[LABEL.job];
    return kind === 'backup' || kind === 'verify' ? [{ do: 'delete', target: identityOf('Job', job) }] : [];
  });

/**
 * Members that answer and are in no group join the group that is there, when they are to stay and hold neither errant transactions nor half a
 * clone. The group would refuse a member while it still lists an earlier incarnation. A member that it refuses again and again waits longer and longer between its tries.
 * Those that need a clone take turns.
 */
const join: Step = (facts, { isRebuilding }) => {
  const { online, staying } = facts;
  const seeds = online.flatMap((view) => view.member ?? []);
  if (seeds.length === 0) return [];
  if (facts.follow?.holdsJoins) return [];
  const joiners = staying.filter((view) => {
    const { answer } = view;
    return (
      answer &&
      !view.listed &&
      !view.deleting &&
      (answer.state === 'OFFLINE' || answer.state === 'ERROR') &&
      !answer.cloning &&
      !view.halfCloned &&
      view !== memberToRebuild(facts) &&
      !mustWait(answer) &&
      !isStuckApplying(answer) &&
      !(answer.applierError && view.blocker) &&
      !markedNames(facts.claims).includes(view.name) &&
      !isErrant(view)
    );
  });
  const cloners = joiners.filter((view) => joinsByClone(view, facts));
  const waiting = cloners.slice(isRebuilding || isCloneUnderWay(facts) ? 0 : 1);
  return joiners
    .filter((view) => !waiting.includes(view))
    .flatMap(({ member }): Action[] => (member ? [{ do: 'join', member, seeds }] : []));
};

/** Databases and users go to the primary when the spec or a password has changed, or when a lock has gone. */
const setUsers: Step = ({ users, primary, readOnly }) =>
  users?.isDue &&
  !readOnly &&
  primary?.answer &&
  !primary.answer.fenced &&
  !isTakingOver(primary.answer) &&
  primary.member
    ? [{ do: 'setUsers', primary: primary.member, wanted: users.wanted }]
    : [];

/**
 * Secrets for applications. A new one is there at once, so that pods which need it can start. A changed password is told only once the server
 * takes it, so that no application fails with it.
 */
const bind: Step = ({ observed: { mysql, children, bindings }, users }) =>
  presentUsers(mysql).flatMap((user): Action[] => {
    const password = users?.wanted.users.find(({ name }) => name === user.name)?.password;
    if (!password) return [];
    const live = bindings[bindingName(mysql.metadata.name, user.name)];
    const wanted = binding(mysql, user, password, children.tls, poolerServiceIn(mysql, children, live));
    // one that an earlier Mysql left behind is in the way for some seconds: to create is to try again until it is gone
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
    const isTaken = users.areSet && !(fieldOf('users', user) in users.refused);
    const due = isTaken ? wanted : withPoolerKeys(mysql, children, live);
    const change = due && changeTo(mysql, 'Secret', due, live);
    return change ? [change] : [];
  });

const doneRequests = (facts: Facts): readonly string[] =>
  requestsAfter(facts).present.flatMap(({ annotation, state }) => (state === 'Done' ? annotation : []));

const isWoken = ({ observed, group, size, annotations }: Facts): boolean =>
  ANNOTATION.wake in annotations && !observed.sleepNote && (group !== undefined || size === 0);

/** Annotations that have done their work are removed; that of a wake once the status tells who serves. */
const cleanUp: Step = (facts) => {
  const { observed, primary, online, rebuildRequest } = facts;
  const { status } = observed.mysql;
  const isReported = status?.primary === primary?.name && status?.nodes?.length === online.length;
  const endsWake = isWoken(facts) && isReported && !isWakeUnrecorded(facts);
  const completed = [...doneRequests(facts), ...(endsWake ? [ANNOTATION.wake] : [])];
  if (completed.length === 0) return [];
  const annotations = Object.fromEntries(completed.map((key) => [key, null]));
  const announcement =
    ANNOTATION.rebuild in annotations && rebuildRequest !== undefined && endOfRequest(facts);
  const target = identityOf('Mysql', observed.mysql);
  return [{ do: 'annotate', target, annotations, ...(announcement && { announcement }) }];
};

const steps: readonly Step[] = [
  relabel,
  revokeRouting,
  route,
  dropNote,
  applyOwned,
  renewToken,
  remove,
  bind,
  keepMetadata,
  backUp,
  verifyAgain,
  tidy,
  abandonLostJobs,
  removeRestoredRuns,
  unmarkRebuilt,
  join,
  setFence,
  setUsers,
  setUpPooler,
  noteConfig,
  noteFollow,
  cleanUp,
];

/** Those that write objects. */
const OBJECTS: ReadonlySet<Step> = new Set([
  applyOwned,
  renewToken,
  remove,
  bind,
  keepMetadata,
  backUp,
  verifyAgain,
]);

/** `allowed`: the non-disruptive steps that go on in this state. */
export const nonDisruptiveActions = (facts: Facts, plan: Plan, allowed: AllowedWork): readonly Action[] =>
  allowed === 'none'
    ? []
    : steps.filter((step) => allowed === 'all' || !OBJECTS.has(step)).flatMap((step) => step(facts, plan));

/** Whether annotations wait to be removed in a later reconcile. */
export const hasCompletedAnnotations = (facts: Facts, allowed: AllowedWork): boolean =>
  allowed !== 'none' && (isWoken(facts) || doneRequests(facts).length > 0);

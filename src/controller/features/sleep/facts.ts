/** Determines a Mysql's sleep phase, and the reasons that keep it awake or wake it. */

import type { MysqlStatus } from '../../../api/mysql.ts';
import { ANNOTATION, doorbellName } from '../../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../../api/pod-readiness.ts';
import { containerStatusesOf } from '../../../api/pod-termination-times.ts';
import type { State } from '../../../api/reasons.ts';
import { isBackfilling, isWorkingReason, readyConditionOf } from '../../../api/source.ts';
import { TRAITS } from '../../../api/state-traits.ts';
import { durationOf, millisOf, timestamp } from '../../../api/timestamp.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type { NotIdleReason } from '../../../mysql/agent-protocol/idle-detection-codecs.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import { secretHasValues, suppliedPasswordEntries } from '../../desired/credentials-secret.ts';
import { isOwnedBy } from '../../desired/owner-references.ts';
import type { Facts } from '../../facts/facts.ts';
import { runningPods } from '../../facts/finished-job-outcomes.ts';
import { podTrouble } from '../../facts/pod-trouble.ts';
import { hasUntriedEntries } from '../../facts/user-sync-state.ts';
import type { Observed } from '../../observe/observed.ts';
import { CHECKSUM_STEP } from '../backup/desired-cronjobs.ts';
import { verificationDue } from '../backup/desired-recheck-after-mismatch.ts';
import { idleSettings } from './desired-idle-settings.ts';

/** The time allowed for a wake. It equals the time for which the doorbell holds a client's connection. */
const WAKE_TIMEOUT_MS = 120_000;
const MAX_NAMED = 10;

/** Returns the milliseconds since the current sleep phase began. */
const timeInPhase = ({ sleepRecord, at }: Observed): number => at.getTime() - millisOf(sleepRecord?.since);

/**
 * True if the Mysql is waking and the wake has not timed out. After the timeout, the status shows the
 * underlying state, and spec changes are applied again.
 */
export const isWaking = (observed: Observed): boolean =>
  observed.sleepRecord?.phase === 'Waking' && timeInPhase(observed) < WAKE_TIMEOUT_MS;

/**
 * True if a client is presumably waiting for the Mysql to wake, which makes requeues urgent: the wake began
 * less than 30 seconds ago and there is no primary yet. Nearly every wake has a primary by then.
 */
export const isClientWaiting = ({ observed, primary }: Facts): boolean =>
  observed.sleepRecord?.phase === 'Waking' && !primary && timeInPhase(observed) < 30_000;

/**
 * True if every agent has the current sleep settings and reports that no client has connected for
 * spec.sleep.afterIdle.
 */
export const isIdle = ({ spec, members }: Facts): boolean =>
  spec.sleep !== undefined &&
  members.length > 0 &&
  members.every(
    ({ report }) =>
      readValue(report?.agent, 'idle') && readValue(report?.agent, 'sleep') === idleSettings(spec),
  );

/** Returns a reason why the members must run even if they are idle, or undefined if there is none. */
export function causeToWake({ observed, protection }: Facts): string | undefined {
  const { mysql, sleepRecord: record, doorbells, jobs, at } = observed;
  if (doorbells.some(({ response }) => response?.ringing)) return 'a client is waiting';
  if (record && record.generation !== mysql.metadata.generation) return 'the spec has changed';
  const set = observed.children.statefulSet;
  if (record && set && !isOwnedBy(mysql, set)) return 'the Mysql was created again';
  if (mysql.metadata.annotations?.[ANNOTATION.wake] !== undefined)
    return `the annotation ${ANNOTATION.wake} is set`;
  if (!secretHasValues(observed.children.secret, suppliedPasswordEntries(observed.passwords)))
    return 'a passwordSecret has changed';
  if (runningPods(jobs.pods, 'backup').length > 0) return 'a backup is running';
  const due = protection.status?.due;
  if (record?.phase === 'Asleep' && due && at.getTime() > millisOf(due)) return 'a backup is overdue';
  if (record?.phase === 'Asleep' && (protection.reason === 'Gap' || protection.reason === 'BackupMissing'))
    return 'a restore needs a new backup';
  return doorbellTrouble(observed);
}

/**
 * Returns why the doorbell does not work, or undefined if it does. A Mysql must not sleep without a doorbell,
 * because no client could wake it.
 */
function doorbellTrouble({ mysql, doorbells, sleepRecord, at }: Observed): string | undefined {
  const ready = doorbells.filter(({ pod }) => isReady(pod));
  const name = doorbellName(mysql.metadata.name);
  if (ready.length === 0) {
    const [why] = doorbells.flatMap(({ pod }) => podTrouble(pod, at)?.why ?? []);
    return why ? `the pod of ${name} ${why}` : `Deployment ${name} has no ready pod`;
  }
  const policy = 'check the NetworkPolicies';
  if (ready.some(({ response }) => !response)) return `the operator cannot reach ${name}: ${policy}`;
  if (sleepRecord) return undefined;
  if (ready.some(({ response }) => !response?.reachesPrimary))
    return `${name} cannot reach the primary: ${policy}`;
  return ready.some(({ response }) => !response?.reachesFunction)
    ? `${name} cannot reach the operator: ${policy}`
    : undefined;
}

/**
 * Returns the active users or other reasons that keep the Mysql awake, worded for the status. If the list is
 * empty, a healthy Mysql may fall asleep.
 */
export function keptAwakeBy(facts: Facts): readonly string[] {
  if (!isIdle(facts) && !facts.observed.sleepRecord?.forTenants) return usersOfMembers(facts);
  const { spec, members, protection, unlogged, observed } = facts;
  return [
    causeToWake(facts),
    wakeRequestedAt(facts) !== undefined && `a wake request within the last ${spec.sleep?.afterIdle}`,
    spec.backup && isProtectionAwaited(protection) && `Protected is False (${protection.reason})`,
    observed.dueBackup && 'a backup is due',
    isComparisonAwaited(facts) && 'a verification needs the members',
    ...sourcesBehind(facts).map((name) => `the MysqlSource ${name} has not delivered everything`),
    observed.jobs.isUndoing && 'an undo is running',
    unlogged.isSuspected && 'the members are being compared',
    hasUntriedEntries(facts) && 'spec.databases and spec.users are being applied',
    members.some(({ pod }) => !pod || !isReady(pod)) && 'a member is not ready',
  ].filter((reason) => typeof reason === 'string');
}

/**
 * Returns the names of the sources that have yet to send some of the primary's transactions, or the rows of a
 * backfill. One that needs the user's help is left out, because waiting would not help.
 */
const sourcesBehind = ({ observed, primary }: Facts): readonly string[] =>
  (observed.sources ?? [])
    .filter(({ source, done }) => {
      const isWorking = isWorkingReason(readyConditionOf(source)?.reason ?? 'Starting');
      return (
        isWorking && primary && (isBackfilling(source) || !contains(parseGtidSet(done), primary.transactions))
      );
    })
    .map(({ source }) => source.metadata.name)
    .slice(0, MAX_NAMED);

/**
 * True if sleep should wait for the Protected condition to become True. The excluded reasons may never clear
 * by themselves, so waiting would not help.
 */
const isProtectionAwaited = ({ holds, reason }: Facts['protection']): boolean =>
  !holds &&
  reason !== 'WritesMissing' &&
  reason !== 'NotCompared' &&
  reason !== 'RestoreDiffers' &&
  reason !== 'TablesLeftOut';

/**
 * True if a due or running verification has yet to take checksums of the live data. That keeps a Mysql awake,
 * but never wakes it.
 */
const isComparisonAwaited = ({ observed: { mysql, jobs }, protection }: Facts): boolean =>
  mysql.spec.backup?.compareRows === true &&
  (verificationDue(mysql, protection.status) !== undefined ||
    runningPods(jobs.pods, 'verify').some(
      (pod) =>
        !containerStatusesOf(pod).some(({ name, state }) => name === CHECKSUM_STEP && state?.terminated),
    ));

/**
 * The maximum age at which status.sleep.wakeRequestedAt refers to the current wake annotation. An older value
 * belongs to an earlier request.
 */
const JUST_RECORDED_MS = 10_000;

const sinceWakeRequest = ({ mysql, at }: Observed): number =>
  at.getTime() - millisOf(mysql.status?.sleep?.wakeRequestedAt);

/**
 * True if the user's wake annotation is set, but the status does not record its time yet. The annotation must
 * stay until then. The members still report that they are idle, so only that time keeps the Mysql from
 * falling asleep again at once.
 */
export const isWakeUnrecorded = ({ spec, group, observed }: Facts): boolean =>
  ANNOTATION.wake in (observed.mysql.metadata.annotations ?? {}) &&
  spec.sleep !== undefined &&
  spec.size > 0 &&
  !spec.paused &&
  group !== undefined &&
  sinceWakeRequest(observed) > JUST_RECORDED_MS;

/** Returns the time of the last wake request, or undefined if there was none within spec.sleep.afterIdle. */
function wakeRequestedAt(facts: Facts): string | undefined {
  const { spec, at, observed } = facts;
  if (isWakeUnrecorded(facts)) return timestamp(at);
  const isRecent = spec.sleep && sinceWakeRequest(observed) < durationOf(spec.sleep.afterIdle);
  return isRecent ? observed.mysql.status?.sleep?.wakeRequestedAt : undefined;
}

function usersOfMembers({ spec, members }: Facts): readonly string[] {
  const published = members.flatMap(({ report }) => readValue(report?.agent, 'used_by') ?? []);
  const users = [...new Set(published.map(describeUse))].sort();
  if (users.length > 0) return users.slice(0, MAX_NAMED);
  return [`the idle time of ${spec.sleep?.afterIdle}, which has not passed yet`];
}

const NAMELESS: Readonly<Record<Extract<NotIdleReason, string>, string>> = {
  local: 'a session inside a pod, or a running event',
  lost: 'users beyond performance_schema_users_size',
  unknown: 'connections cannot be counted: performance_schema must be on',
};
const describeUse = (use: NotIdleReason): string =>
  typeof use === 'string' ? NAMELESS[use] : `user ${use.user.slice(0, 128)}`;

/**
 * Returns status.sleep. After spec.sleep is removed, the field stays until the doorbell is deleted, so that
 * the next reconcile still reads the doorbell's objects.
 */
export function sleepProgress(facts: Facts, state: State): MysqlStatus['sleep'] {
  const {
    spec,
    observed: { sleepRecord: record, children },
  } = facts;
  if (record) return { phase: record.phase, since: record.since };
  if (!spec.sleep || spec.size === 0) return children.doorbell && { keptAwakeBy: [] };
  const requestedAt = wakeRequestedAt(facts);
  return {
    ...(isIdle(facts) && { idle: true }),
    ...(requestedAt && { wakeRequestedAt: requestedAt }),
    keptAwakeBy:
      TRAITS[state].maySleep || state === 'FallingAsleep' ? [...keptAwakeBy(facts)] : [`it is ${state}`],
  };
}

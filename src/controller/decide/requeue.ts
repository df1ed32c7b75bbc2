/**
 * Decides whether to requeue, which is needed when the reconciler waits for something that may send no event.
 */
import { isDeepStrictEqual } from 'node:util';
import { conditionOf } from '../../api/mysql.ts';
import { TRAITS } from '../../api/state-traits.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Facts } from '../facts/facts.ts';
import { awaitsJobs } from '../facts/pending-jobs.ts';
import { isPremature } from '../features/backup/desired-automatic-backup-triggers.ts';
import { isClientWaiting } from '../features/sleep/facts.ts';
import type { Decision, Requeue } from './decision.ts';
import type { SessionDeferral } from './delay-changes-for-sessions.ts';

type Decided = Pick<Decision, 'state' | 'transitional' | 'shutdown' | 'agentProgress'>;

export function requeueOf(facts: Facts, decided: Decided, sessions?: SessionDeferral['awaits']): Requeue {
  const hasTimeout =
    sessions === 'timeout' ||
    (decided.shutdown !== undefined && TRAITS[decided.state].stopsMembers === true) ||
    hasRecoveringAgent(facts);
  return {
    when:
      sessions !== undefined || awaitsChange(facts, decided) || awaitsLock(facts) || hasRecoveringAgent(facts)
        ? 'always'
        : makesBackupDue(facts) || changesUnlogged(facts) || changesDivergences(facts) || changesPooler(facts)
          ? 'afterStatusWrite'
          : 'never',
    hasTimeout,
    // Polling only the members' states is not enough while the decision waits for a timeout, the archiver or
    // client sessions, because such a poll sees none of them.
    awaitsOnlyMembers: decided.transitional && !hasTimeout && !sessions && arePodsInPlace(facts),
    isClientWaiting: isClientWaiting(facts),
  };
}

const awaitsChange = (
  { tables, pooler, drift, observed, staying, at }: Facts,
  { state, transitional, agentProgress }: Decided,
): boolean =>
  transitional ||
  agentProgress !== undefined ||
  tables.isUndecided ||
  pooler.isSettling ||
  drift.isUnfinished ||
  awaitsJobs(observed) ||
  // In the state Errant, requeue while a member is restarting, so that it is rejoined. Marking the state as
  // `transitional` would requeue too, but would delay the Warning Event about the errant member.
  (state === 'Errant' && staying.some(({ report, stuck }) => !report && !stuck)) ||
  // Requeue while the doorbell pod reports a waiting client, which keeps the Mysql from sleeping. No event
  // signals that the client has gone.
  (TRAITS[state].maySleep && observed.doorbells.some(({ response }) => response?.ringing)) ||
  isPremature(observed.dueBackup, at);

/**
 * How long the reconciler polls for the release of a lock. Afterwards the resync takes over, so that a
 * forgotten lock does not keep the reconciler running.
 */
const LOCK_POLL_MS = 120_000;

/**
 * True while a change of databases or users has only just begun to wait for a lock, whose end sends no event.
 */
function awaitsLock({ users, observed, at }: Facts): boolean {
  if (!users?.isPostponed) return false;
  const degraded = conditionOf(observed.mysql.status, 'Degraded');
  return degraded?.status !== 'True' || at.getTime() - millisOf(degraded.lastTransitionTime) < LOCK_POLL_MS;
}

const hasRecoveringAgent = ({ staying }: Facts): boolean => staying.some(({ agent }) => agent?.isRecovering);

/**
 * True if the status that this reconcile writes makes a backup due. Due backups are derived from the stored
 * status, so another reconcile is needed to start it.
 */
const makesBackupDue = ({ protection: { reason } }: Facts): boolean =>
  reason === 'VersionChanged' || reason === 'BackupOutdated';

/**
 * True if this reconcile changes status.unloggedWrites. Another reconcile must follow, because the stored
 * status determines the comparison request in the ConfigMap, and the backup while members differ.
 */
const changesUnlogged = ({ unlogged, observed }: Facts): boolean =>
  !isDeepStrictEqual(unlogged.status, observed.mysql.status?.unloggedWrites);

/** True if this reconcile records a divergence or its repair, for which the next one starts a backup. */
const changesDivergences = ({ comparison, observed }: Facts): boolean =>
  !isDeepStrictEqual(comparison.status?.divergences, observed.mysql.status?.rowComparison?.divergences);

/**
 * True if this reconcile changes status.pooler. Another reconcile must follow, because the pooler's
 * Deployment is derived from the stored status.
 */
const changesPooler = ({ pooler, observed }: Facts): boolean =>
  !isDeepStrictEqual(pooler.status, observed.mysql.status?.pooler);

/**
 * True if every member's pod has an address and is not terminating, and the StatefulSet controller has seen
 * the latest change.
 */
const arePodsInPlace = ({ members, awaitsController }: Facts): boolean =>
  !awaitsController && members.length > 0 && members.every(({ member, deleting }) => member && !deleting);

/** Whether to reconcile again without an event, because something is awaited of which no event may tell. */
import { isDeepStrictEqual } from 'node:util';
import { conditionOf } from '../../api/mysql.ts';
import { TRAITS } from '../../api/state-traits.ts';
import { millisOf } from '../../api/timestamp.ts';
import type { Facts } from '../facts/facts.ts';
import { awaitsJobs } from '../facts/pending-jobs.ts';
import { isPremature } from '../features/backup/desired-now.ts';
import { isClientWaiting } from '../features/sleep/facts.ts';
import type { AfterSessions } from './awaiting-sessions.ts';
import type { Decision, Requeue } from './decision.ts';

type Decided = Pick<Decision, 'state' | 'transitional' | 'shutdown' | 'agentProgress'>;

export function requeueOf(facts: Facts, decided: Decided, sessions?: AfterSessions['awaits']): Requeue {
  const hasTimeout =
    sessions === 'timeout' ||
    (decided.shutdown !== undefined && TRAITS[decided.state].stopsMembers === true) ||
    hasRecoveringAgent(facts);
  return {
    when:
      sessions !== undefined || awaitsChange(facts, decided) || awaitsLock(facts) || hasRecoveringAgent(facts)
        ? 'always'
        : makesBackupDue(facts) || changesUnlogged(facts) || changesPooler(facts)
          ? 'afterStatusWrite'
          : 'never',
    hasTimeout,
    // members tell nothing of a timeout, nor of the archive; and such requeues do not ask for their sessions
    awaitsOnlyMembers: decided.transitional && !hasTimeout && !sessions && arePodsInPlace(facts),
    isClientWaiting: isClientWaiting(facts),
  };
}

const awaitsChange = (
  { tables, pooler, observed, staying, at }: Facts,
  { state, transitional, agentProgress }: Decided,
): boolean =>
  transitional ||
  agentProgress !== undefined ||
  tables.isUndecided ||
  pooler.isSettling ||
  awaitsJobs(observed) ||
  // a restarting member must rejoin although another one waits for the user; `transitional` would hold back the Warning
  (state === 'Errant' && staying.some(({ answer, stuck }) => !answer && !stuck)) ||
  // no event tells when a doorbell has stopped ringing
  (TRAITS[state].maySleep && observed.doorbells.some(({ answer }) => answer?.ringing)) ||
  isPremature(observed.dueBackup, at);

/** How long a lock is polled. The resync takes over then, so that a forgotten lock keeps no reconciler running. */
const LOCK_POLL_MS = 120_000;

/** True while a change of databases or users has only just begun to wait for a lock, whose end sends no event. */
function awaitsLock({ users, observed, at }: Facts): boolean {
  if (!users?.isPostponed) return false;
  const degraded = conditionOf(observed.mysql.status, 'Degraded');
  return degraded?.status !== 'True' || at.getTime() - millisOf(degraded.lastTransitionTime) < LOCK_POLL_MS;
}

const hasRecoveringAgent = ({ staying }: Facts): boolean => staying.some(({ agent }) => agent?.isRecovering);

/** The backup that is due follows from the status, so the next reconcile finds it. */
const makesBackupDue = ({ protection: { reason } }: Facts): boolean =>
  reason === 'VersionChanged' || reason === 'BackupOutdated';

/** So do the request in the ConfigMap, and the backup while the members differ. */
const changesUnlogged = ({ unlogged, observed }: Facts): boolean =>
  !isDeepStrictEqual(unlogged.status, observed.mysql.status?.unloggedWrites);

/** So does the pooler's Deployment. */
const changesPooler = ({ pooler, observed }: Facts): boolean =>
  !isDeepStrictEqual(pooler.status, observed.mysql.status?.pooler);

/** Every pod has its address, and the StatefulSet is as it should be. */
const arePodsInPlace = ({ members, awaitsController }: Facts): boolean =>
  !awaitsController && members.length > 0 && members.every(({ member, deleting }) => member && !deleting);

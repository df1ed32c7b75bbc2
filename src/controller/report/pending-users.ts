/**
 * Tells the conditions that spec.users and spec.databases still wait for the primary. A pipeline that waits
 * for Ready must not go on before the server has accepted or refused them.
 */
import { conditionOf } from '../../api/mysql.ts';
import { TRAITS } from '../../api/state-traits.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';
import { hasUntriedEntries } from '../facts/user-sync-state.ts';

export const APPLYING_USERS_MESSAGE = 'spec.users and spec.databases are being applied.';

const isPending = ({ users, spec }: Facts): boolean =>
  users ? !users.areSet || users.isPostponed : hasUntriedEntries({ users, spec });

/**
 * True if the primary is about to get the users and databases, so that its refusals are not known yet. A
 * read-only Mysql or a follower gets them only once it accepts writes, and says so in the message of Ready.
 */
const awaitsUsers = (facts: Facts): boolean =>
  isPending(facts) && !facts.readOnly && facts.primary?.report !== undefined;

/**
 * Returns the part of the `previous` refusal that stands until the primary has tried again. Without it, each
 * edit and each sleep would make Degraded flap, and a sleeping Mysql would be Ready with a refused user.
 */
export function standingRefusal(facts: Facts, { state }: Decision, previous: string): string {
  if (TRAITS[state].holdsSpec) return '';
  if (awaitsUsers(facts)) return previous;
  const isUnknown = TRAITS[state].isOfSleep && isPending(facts) && !facts.primary?.report;
  return isUnknown ? refusalsByServer(previous) : '';
}

/**
 * Returns the entries of a refusal that only a primary can lift. It leaves out the faults of a user's
 * Secrets, because each reconcile finds those again, and their repair does not wake the Mysql.
 */
const refusalsByServer = (refusal: string): string =>
  refusal
    .split(/; (?=spec\.(?:users|databases)\[)/)
    .filter((entry) => /^spec\.(?:users|databases)\[(?![^\]]*\]: its (?:passwordSecret|Secret) )/.test(entry))
    .join('; ');

/**
 * True if only the users and databases keep the Mysql from being Ready. A new password in a Secret does not
 * count, because it starts no generation for which anybody could wait.
 */
export function isApplyingUsers(facts: Facts, { state }: Decision): boolean {
  const { metadata, status } = facts.observed.mysql;
  const ready = conditionOf(status, 'Ready');
  const wasReady =
    ready?.status === 'True' && ready.reason === state && ready.observedGeneration === metadata.generation;
  return state === 'Healthy' && awaitsUsers(facts) && !wasReady;
}

/**
 * Returns the generation of which Ready speaks. Ready stays True while an edit wakes a sleeping Mysql, so it
 * keeps the earlier generation until the users and databases are tried. `kubectl wait` honours that field.
 */
export function readyGeneration(facts: Facts, { state }: Decision): number {
  const { mysql, sleepRecord } = facts.observed;
  const { generation = 0 } = mysql.metadata;
  const { status, observedGeneration: before = 0 } = conditionOf(mysql.status, 'Ready') ?? {};
  // Ready was not True at this generation if the wake has been slow, or if the Mysql was created again.
  const isNew = state === 'Waking' && !(status === 'True' && before === generation);
  const isBehind = TRAITS[state].isOfSleep && (isNew || sleepRecord?.generation !== generation);
  return isBehind && isPending(facts) ? Math.min(before, generation - 1) : generation;
}

/**
 * Returns status.observedGeneration. It stays behind together with the generation of Ready, because Flux and
 * Argo CD read only this field. A first status is not held back, because a positive value also shows that the
 * operator has seen the annotations (facts/annotation-requests.ts).
 */
export function statusGeneration(facts: Facts, decision: Decision): number {
  const { metadata, status } = facts.observed.mysql;
  const { generation = 0 } = metadata;
  const before = status?.observedGeneration ?? 0;
  const isBehind = before > 0 && readyGeneration(facts, decision) < generation;
  return isBehind ? Math.min(before, generation) : generation;
}

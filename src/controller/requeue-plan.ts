/** Works out whether and how a Mysql is requeued, from what its reconcile has decided and written. */
import type { State } from '../api/reasons.ts';
import type { Decision } from './decide/decision.ts';
import type { ReconcileResult } from './result.ts';

export interface RequeueInput {
  readonly decision: Pick<Decision, 'state' | 'requeue' | 'transitional'>;
  readonly actionWrites: number;
  readonly statusWrites: number;
  readonly annotationWrites: number;
  readonly hasPendingTenants: boolean;
  /** True if a removed user of spec.users can log in again, so that its sessions must be ended repeatedly. */
  readonly watchesLogins?: boolean;
  /** True if the Mysql was woken from sleep in order to apply a change of its tenants. */
  readonly wakesForTenants: boolean;
  /** True if the reconcile took the objects that the Mysql owns from the cache. */
  readonly usedCache: boolean;
  /** True if a reconciler of another operator version has taken over the Mysql from this one. */
  readonly isSuperseded?: boolean | undefined;
}

/**
 * What happens to the cached objects of a Mysql after a reconcile.
 * - `keep`: a change is in progress, so more reconciles will follow.
 * - `expire`: the Mysql is at rest. The resync visits thousands of those, and they must not fill the cache.
 * - `drop`: tenants are waiting, and a reconcile that uses the cache skips them.
 */
export type CacheUpdate = 'keep' | 'expire' | 'drop';

export interface RequeuePlan {
  readonly requeue: Pick<ReconcileResult, 'again' | 'isUrgent' | 'hasTimeout'>;
  /** True if a requeue may first poll the members, and skip the API server while they report no change. */
  readonly pollsMembers: boolean;
  readonly cache: CacheUpdate;
}

/**
 * The states of a Mysql in which a superseded reconciler stops its requeues, so that the two operator
 * versions do not keep overwriting each other's pod template. In other states it goes on with the repair,
 * because the newly installed reconciler also counts as superseded if an event has started the old one later.
 */
const NEEDS_NO_REPAIR: ReadonlySet<State> = new Set(['Healthy', 'RollingOut']);

export function planRequeue(input: RequeueInput): RequeuePlan {
  const { decision, actionWrites, statusWrites, hasPendingTenants } = input;
  const { when, hasTimeout, awaitsOnlyMembers, isClientWaiting } = decision.requeue;
  const hasActed = actionWrites + input.annotationWrites > 0;
  const hasProgressed = actionWrites + statusWrites > 0;
  const awaitsTenants = hasPendingTenants || input.wakesForTenants;
  const pollsMembers = awaitsOnlyMembers && !hasActed && !awaitsTenants;
  const isWanted =
    when === 'always' ||
    (when === 'afterStatusWrite' && statusWrites > 0) ||
    hasPendingTenants ||
    input.watchesLogins === true ||
    // Only another reconcile can observe the effect of an action.
    hasActed ||
    // After a reconcile that used cached objects, run another, so that convergence is confirmed with objects
    // from the API server.
    input.usedCache;
  const again = isWanted && !(input.isSuperseded && NEEDS_NO_REPAIR.has(decision.state));
  // Requeue urgently while a client waits for the Mysql to wake. That is needless if the reconcile only waits
  // for a pod, whose own event triggers the next reconcile sooner.
  const isUrgent = isClientWaiting && (pollsMembers || hasProgressed);
  const cache = decision.transitional || hasProgressed ? 'keep' : 'expire';
  return {
    requeue: { again, ...(isUrgent && { isUrgent }), ...(hasTimeout && { hasTimeout }) },
    pollsMembers,
    cache: awaitsTenants ? 'drop' : cache,
  };
}

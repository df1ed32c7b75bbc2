/** Writes the status when it differs, by compare-and-swap, and then posts Events about the change. */

import type { Mysql } from '../../api/mysql.ts';
import { asFailure, type Failure } from '../../errors.ts';
import { type Cluster, identityOf } from '../../kubernetes/client-interface.ts';
import type { Decision } from '../decide/decision.ts';
import type { Facts } from '../facts/facts.ts';
import { kubernetesEventsOf } from './kubernetes-events.ts';
import { sameStatus, statusOf } from './status.ts';

export interface ReportResult {
  readonly writes: number;
  readonly failures: readonly Failure[];
  /** The Mysql with its current status, as far as this reconcile knows. */
  readonly mysql: Mysql;
}

/**
 * Writes the status if it has changed, and then posts Events. If the Mysql was modified meanwhile, this
 * status is stale and the result has a Retryable failure. Of two concurrent reconcilers, only the one whose
 * write succeeds posts the Events. Each Event is therefore posted once, or not at all after a crash in
 * between.
 */
export async function report(
  facts: Facts,
  decision: Decision,
  failures: readonly Failure[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<ReportResult> {
  let { mysql } = facts.observed;
  const status = statusOf(facts, decision, failures);
  if (sameStatus(mysql.status, status)) return { writes: 0, failures: [], mysql };
  let writes = 0;
  try {
    mysql = await cluster.applyStatus(identityOf('Mysql', mysql), status, signal);
    writes += 1;
    for (const announcement of kubernetesEventsOf(facts, decision, status)) {
      await cluster.announce(announcement, signal);
      writes += 1;
    }
    return { writes, failures: [], mysql };
  } catch (error) {
    return { writes, failures: [asFailure(error)], mysql };
  }
}

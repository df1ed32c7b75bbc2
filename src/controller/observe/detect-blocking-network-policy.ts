/** Finds out whether a NetworkPolicy could be the reason why no member responds. */

import type { Cluster } from '../../kubernetes/client-interface.ts';
import { matchesLabelSelector } from '../../kubernetes/match-label-selector.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
import { anySignal } from '../../util/any-signal.ts';
import type { Observed } from './observed.ts';

/**
 * The timeout for listing NetworkPolicies. It is short because the result is only a hint in a status message.
 */
const LIST_TIMEOUT_MS = 1_000;

/**
 * True if any packet came back from the member. A NetworkPolicy drops packets, so even a refused connection
 * rules it out.
 */
const hasReplied = (report: MemberReport): boolean =>
  Boolean(report.answered || report.lockedOut || report.busy || report.slow);

/** True if no member has replied and a policy restricts ingress to their pods. It never rejects. */
export async function mayBeBlockedByNetworkPolicy(
  { mysql, pods, reports }: Pick<Observed, 'mysql' | 'pods' | 'reports'>,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<boolean> {
  if (reports.length === 0 || reports.some(hasReplied)) return false;
  const deadline = anySignal([signal, AbortSignal.timeout(LIST_TIMEOUT_MS)]);
  const policies = await cluster
    .list('NetworkPolicy', mysql.metadata.namespace, {}, deadline)
    .catch(() => []);
  return policies
    .flatMap(({ spec }) => spec ?? [])
    .filter(({ policyTypes = ['Ingress'] }) => policyTypes.includes('Ingress'))
    .some(({ podSelector = {} }) =>
      pods.some(({ metadata }) => matchesLabelSelector(podSelector, metadata.labels ?? {})),
    );
}

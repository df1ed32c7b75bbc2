/** Finds out whether a NetworkPolicy could be the reason why no member answers. */
import type { Cluster } from '../../kubernetes/cluster.ts';
import { selects } from '../../kubernetes/selector.ts';
import type { MemberReport } from '../../mysql/members.ts';
import type { Observed } from './observed.ts';

/** The result is only a hint in a message, so the status does not wait long for it. */
const LIST_TIMEOUT_MS = 1_000;

/** A policy drops packets, so any reply rules it out, even a refused connection. */
const hasReplied = (report: MemberReport): boolean =>
  Boolean(report.answered || report.lockedOut || report.busy || report.slow);

/** True if no member has replied and a policy restricts ingress to their pods. It never rejects. */
export async function mayBeIsolated(
  { mysql, pods, reports }: Pick<Observed, 'mysql' | 'pods' | 'reports'>,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<boolean> {
  if (reports.length === 0 || reports.some(hasReplied)) return false;
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(LIST_TIMEOUT_MS)]);
  const policies = await cluster
    .list('NetworkPolicy', mysql.metadata.namespace, {}, deadline)
    .catch(() => []);
  return policies
    .flatMap(({ spec }) => spec ?? [])
    .filter(({ policyTypes = ['Ingress'] }) => policyTypes.includes('Ingress'))
    .some(({ podSelector = {} }) => pods.some(({ metadata }) => selects(podSelector, metadata.labels ?? {})));
}

/**
 * Checks whether the members can reach each other's administrative port. A group cannot form on a blocked
 * port, so any doubt counts as blocked.
 */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from 'kubernetes-types/networking/v1.d.ts';
import { ADMIN_PORT, LABEL } from '../../api/object-names-labels-and-ports.ts';
import { hasProxyOf, OPAQUE_PORTS } from '../../api/service-mesh.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { type Labels, matchesLabelSelector } from '../../kubernetes/match-label-selector.ts';
import { compareVersions } from '../../mysql/dialect-for-version.ts';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type { Member, MemberReport, Members } from '../../mysql/members-interface.ts';
import { anySignal } from '../../util/any-signal.ts';
import type { Observed } from './observed.ts';

/** The timeout for listing NetworkPolicies. It is short because recovery from an outage may be waiting. */
const LIST_TIMEOUT_MS = 2_000;
/** The only namespace label whose value is known without reading the Namespace. */
const NAMESPACE_LABEL = 'kubernetes.io/metadata.name';

const replicatesOnAdminPort = (report: MemberReport): boolean =>
  report.answered &&
  report.state === 'ONLINE' &&
  !report.standalone &&
  !report.lacksAdminInterface &&
  compareVersions(report.version, '8.0.27') >= 0;

/**
 * True if Linkerd may delay connections to the pod's administrative port. That depends on each pod's own
 * annotation, so the port can work on the other members and still fail on this one.
 */
const mayBeDelayed = (pod: Pod | undefined): boolean =>
  hasProxyOf('linkerd', pod) &&
  !pod?.metadata?.annotations?.[OPAQUE_PORTS]?.split(',').some((port) => Number(port) === ADMIN_PORT);

/**
 * True if the other members can reach this member's administrative port. Unless the group already uses the
 * port, they try to connect to it, since only that detects every kind of firewall.
 */
export async function isAdminPortOpen(
  member: Member,
  observed: Observed,
  { cluster, members }: { readonly cluster: Cluster; readonly members: Members },
  signal: AbortSignal,
): Promise<boolean> {
  const { mysql, pods, reports, access } = observed;
  const ownPod = pods.find(({ metadata }) => metadata.name === member.name);
  if (reports.some(replicatesOnAdminPort) && !mayBeDelayed(ownPod)) return true;
  const responding = reports.filter((report) => report.answered);
  // Skip the probe if the member is already starting Group Replication. It ignores a second command to start,
  // so the result would not be used.
  if (!access || responding.some(({ name, starting }) => name === member.name && starting)) return false;
  const peers = pods
    .flatMap((pod) => memberOf(mysql, pod) ?? [])
    .filter(({ name }) => name !== member.name && responding.some((report) => report.name === name));
  const verdicts = await Promise.all([
    members.probeAdminPort(member, access, peers, signal),
    policiesAdmit(observed, cluster, signal),
  ]);
  return verdicts.every(Boolean);
}

/**
 * True if the namespace's NetworkPolicies allow the administrative port. A connection test alone would miss a
 * policy that selects by role, or that is not yet enforced on a new pod.
 */
function policiesAdmit({ mysql, pods }: Observed, cluster: Cluster, signal: AbortSignal): Promise<boolean> {
  const { namespace } = mysql.metadata;
  const members = pods.map(({ metadata }) => metadata.labels ?? {});
  const list = () =>
    cluster.list('NetworkPolicy', namespace, {}, anySignal([signal, AbortSignal.timeout(LIST_TIMEOUT_MS)]));
  // Retry once. A failure makes the member replicate on another port until it restarts, which one lost
  // request should not cause.
  return list()
    .catch(list)
    .then(
      (policies) => policiesAllowAdminPort(policies, namespace, members),
      () => false,
    );
}

/**
 * True if the policies allow traffic on the administrative port between any two members, whatever their
 * roles.
 */
export function policiesAllowAdminPort(
  policies: readonly NetworkPolicy[],
  namespace: string,
  members: readonly Labels[],
): boolean {
  const specs = policies.flatMap(({ spec }) => spec ?? []);
  const pods = members.flatMap(({ [LABEL.role]: _, ...labels }) => [
    labels,
    ...['primary', 'secondary'].map((role) => ({ ...labels, [LABEL.role]: role })),
  ]);
  function admits(type: 'Ingress' | 'Egress', pod: Labels): boolean {
    const isolating = specs.filter(
      ({ podSelector = {}, policyTypes = [type] }) =>
        policyTypes.includes(type) && matchesLabelSelector(podSelector, pod),
    );
    const rules = isolating.flatMap(({ ingress = [], egress = [] }) =>
      type === 'Ingress' ? ingress : egress.map(({ to = [], ...rule }) => ({ ...rule, from: to })),
    );
    const open = rules.filter(({ ports = [] }) => ports.length === 0 || ports.some(hasAdminPort));
    const reaches = (other: Labels) =>
      open.some(
        ({ from = [] }) => from.length === 0 || from.some((peer) => matchesPod(peer, namespace, other)),
      );
    return isolating.length === 0 || pods.every(reaches);
  }
  return pods.every((pod) => admits('Ingress', pod) && admits('Egress', pod));
}

const hasAdminPort = ({ protocol = 'TCP', port, endPort }: NetworkPolicyPort): boolean =>
  protocol === 'TCP' &&
  (port === undefined || (Number(port) <= ADMIN_PORT && ADMIN_PORT <= Number(endPort ?? port)));

/**
 * True if this peer of a NetworkPolicy rule certainly matches the pod. An ipBlock never counts, because
 * network plugins differ in whether it covers pods.
 */
const matchesPod = (
  { ipBlock, podSelector = {}, namespaceSelector = {} }: NetworkPolicyPeer,
  namespace: string,
  pod: Labels,
): boolean =>
  !ipBlock &&
  matchesLabelSelector(podSelector, pod) &&
  matchesLabelSelector(namespaceSelector, { [NAMESPACE_LABEL]: namespace }) &&
  (namespaceSelector.matchExpressions ?? []).every(({ key }) => key === NAMESPACE_LABEL);

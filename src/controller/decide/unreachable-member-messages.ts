/** Builds the status sentences for members that do not respond to the operator. */
import { hasProxyOf, ISTIO_INJECT } from '../../api/service-mesh.ts';
import type { Facts } from '../facts/facts.ts';
import { hasReadyPod, possiblyServing } from '../facts/possibly-serving-members.ts';
import { names } from './message-parts.ts';

/**
 * Returns a sentence on why unreachable members may still be serving clients, or undefined if nothing
 * suggests that they are.
 */
export function unknownAvailability(facts: Facts): string | undefined {
  const serving = possiblyServing(facts);
  if (serving.length === 0) return undefined;
  const ready = serving.filter(hasReadyPod);
  const evidence =
    ready.length > 0
      ? `Kubernetes reports ${names(ready)} as Ready`
      : `another member reports ${names(serving)} as ONLINE`;
  return `The operator cannot tell whether the database serves: too few members answer it, but ${evidence}.`;
}

/**
 * Suggests a NetworkPolicy as the reason why members do not respond, unless the state of their pods or nodes
 * explains it.
 */
export function networkPolicyHint({ spec, members, observed }: Facts): readonly string[] {
  if (!observed.mayBeIsolated || !members.some(({ state }) => state === 'Unanswering')) return [];
  const remedy = spec.networkPolicy
    ? "check the policies of the operator's namespace"
    : 'set spec.networkPolicy with your clients';
  return [`A NetworkPolicy may keep the operator from the members: ${remedy}.`];
}

/**
 * Suggests Istio as the reason why members with its proxy do not respond, unless any member replies through
 * that proxy. The proxy waits for the first bytes of a client outside the mesh, and a MySQL client waits for
 * the server's greeting. A refused or closed connection has another cause, such as a mysqld that is starting.
 */
export function istioHint({ members, observed, group, bootstrapRecord }: Facts): readonly string[] {
  const meshed = members.filter(({ pod }) => hasProxyOf('istio', pod));
  const hangs = (name: string): boolean =>
    observed.reports.some((one) => one.name === name && !one.answered && !one.busy && !one.closed);
  const silent = meshed.filter(({ name, state }) => state === 'Unanswering' && hangs(name));
  const anyReplies = observed.reports.some(
    (report) =>
      meshed.some(({ name }) => name === report.name) && (report.answered || report.lockedOut || report.slow),
  );
  if (silent.length === 0 || anyReplies) return [];
  const { name, namespace } = observed.mysql.metadata;
  const patch = JSON.stringify({ spec: { podTemplate: { labels: { [ISTIO_INJECT]: 'false' } } } });
  return [
    `Istio's proxy may keep the operator from ${names(silent)}.`,
    `If the operator is outside the mesh, run kubectl patch mysql ${name} -n ${namespace} --type merge -p '${patch}' to take the Mysql out too, which ends Istio's mTLS and authorization for it.`,
    // During an outage, the operator replaces no running pod (rolling-out.ts).
    ...(bootstrapRecord && !group ? ['Then delete these pods.'] : []),
  ];
}

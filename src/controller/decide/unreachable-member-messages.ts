/** Builds the status sentences for members that do not respond to the operator. */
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

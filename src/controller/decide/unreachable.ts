/** What the status says when members do not answer the operator. */
import type { Facts } from '../facts/facts.ts';
import { hasReadyPod, possiblyServing } from '../facts/unanswered.ts';
import { names } from './sentences.ts';

/** Says why the members may still be serving. Undefined when nothing suggests that they are. */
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

/** Suggests a NetworkPolicy as the cause, unless the state of the pods or their nodes explains the silence. */
export function policyHint({ spec, members, observed }: Facts): readonly string[] {
  if (!observed.mayBeIsolated || !members.some(({ state }) => state === 'Unanswering')) return [];
  const remedy = spec.networkPolicy
    ? "check the policies of the operator's namespace"
    : 'set spec.networkPolicy with your clients';
  return [`A NetworkPolicy may keep the operator from the members: ${remedy}.`];
}

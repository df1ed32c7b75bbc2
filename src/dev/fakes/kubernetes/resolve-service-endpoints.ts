/** Resolves a Service of the fake cluster to the pods that receive its traffic. */

import type { Api } from './api/api-verbs.ts';
import { at, type JsonObject, textAt } from './api/json-helpers.ts';
import { isReady, isTerminating } from './api/object-accessors.ts';

/**
 * Returns the IP addresses of a Service's ready pods, or of all its pods if it sets publishNotReadyAddresses.
 */
export function endpointsOf(api: Api, namespace: string, name: string): string[] {
  const service = api.find(api.kindOf('v1', 'Service'), namespace, name);
  const selector = Object.entries(
    (at(service, 'spec', 'selector') ?? {}) as Readonly<Record<string, string>>,
  );
  const isBehind = (pod: JsonObject): boolean =>
    selector.every(([key, value]) => textAt(pod, 'metadata', 'labels', key) === value) &&
    ((isReady(pod) && !isTerminating(pod)) || at(service, 'spec', 'publishNotReadyAddresses') === true);
  return api
    .list(api.kindOf('v1', 'Pod'), namespace)
    .filter((pod) => selector.length > 0 && isBehind(pod))
    .map((pod) => textAt(pod, 'status', 'podIP') ?? '');
}

/** Enforces ResourceQuotas when a fake controller creates a pod. */

import type { Api } from '../api/api-verbs.ts';
import { at } from '../api/json-helpers.ts';
import { nameOf } from '../api/object-accessors.ts';

/**
 * Returns an error message if a ResourceQuota forbids another pod, and otherwise undefined. Only quotas on
 * the number of pods are supported.
 */
export function quotaExceeded(api: Api, namespace: string, pod: string): string | undefined {
  for (const quota of api.list(api.kindOf('v1', 'ResourceQuota'), namespace)) {
    for (const resource of ['pods', 'count/pods']) {
      const hard = at(quota, 'spec', 'hard', resource);
      const used = api.list(api.kindOf('v1', 'Pod'), namespace).length;
      if (hard === undefined || used < Number(hard)) continue;
      return `pods "${pod}" is forbidden: exceeded quota: ${nameOf(quota)}, requested: ${resource}=1, used: ${resource}=${used}, limited: ${resource}=${String(hard)}`;
    }
  }
  return undefined;
}

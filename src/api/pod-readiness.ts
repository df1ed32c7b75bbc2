/** Checks the readiness of a pod. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';

/** True if the pod is Ready and is not being deleted. */
export const isReady = ({ metadata, status }: Pod): boolean =>
  !metadata?.deletionTimestamp &&
  (status?.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

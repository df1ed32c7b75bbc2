import type { Pod } from 'kubernetes-types/core/v1.d.ts';

/** Ready, and not being deleted. */
export const isReady = ({ metadata, status }: Pod): boolean =>
  !metadata?.deletionTimestamp &&
  (status?.conditions ?? []).some(({ type, status }) => type === 'Ready' && status === 'True');

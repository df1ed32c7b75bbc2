/**
 * Lets the pods that no volume ties to a node leave a lost node after ten seconds, instead of five minutes.
 */
import type { Toleration } from 'kubernetes-types/core/v1.d.ts';
import { listOf } from './job-affinity-and-metadata.ts';

const LOST_NODE: readonly Toleration[] = ['not-ready', 'unreachable'].map((taint) => ({
  key: `node.kubernetes.io/${taint}`,
  operator: 'Exists',
  effect: 'NoExecute',
  tolerationSeconds: 10,
}));

/** `inherited` are the members' tolerations. */
export const leavingLostNodes = (inherited: Toleration[] | undefined): Toleration[] => [
  ...listOf(inherited).filter(({ key }) => !LOST_NODE.some((ours) => ours.key === key)),
  ...LOST_NODE,
];

/** The labels by which Velero and the operator tell each other about an object (docs/user/velero.md). */
import type { KubernetesObject } from './live.ts';

/** Velero puts it on every object that it creates, and it stays. */
export const RESTORE_LABEL = 'velero.io/restore-name';

/** For what the operator makes again, and what would act by itself in the middle of a restore. */
export const NOT_BACKED_UP = { 'velero.io/exclude-from-backup': 'true' } as const;

export const isFromVelero = ({ metadata }: KubernetesObject): boolean =>
  metadata?.labels?.[RESTORE_LABEL] !== undefined;

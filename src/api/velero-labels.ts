/** The Velero labels that the operator reads or sets (docs/user/velero.md). */
import type { KubernetesObject } from './kubernetes-object.ts';

/** The label that Velero puts on every object that it restores, and never removes. */
export const RESTORE_LABEL = 'velero.io/restore-name';

/**
 * The label that excludes an object from Velero backups. It marks objects that the operator recreates, and
 * objects such as Jobs that would start running in the middle of a restore.
 */
export const NOT_BACKED_UP = { 'velero.io/exclude-from-backup': 'true' } as const;

export const isFromVelero = ({ metadata }: KubernetesObject): boolean =>
  metadata?.labels?.[RESTORE_LABEL] !== undefined;

/**
 * Recognises a claim that stays unbound because the cluster has no default StorageClass. Kubernetes writes
 * the default into every unbound claim that names no class, so the operator need not read StorageClasses.
 */
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import { NO_DEFAULT_CLASS } from '../../api/missing-storage-class.ts';

/** The deprecated way to name a claim's class, which Kubernetes still honours. */
const CLASS_ANNOTATION = 'volume.beta.kubernetes.io/storage-class';

/** True if the claim waits for a default class. An empty class name asks for a volume without any class. */
export const awaitsDefaultClass = ({ metadata, spec, status }: PersistentVolumeClaim): boolean =>
  status?.phase === 'Pending' &&
  !spec?.volumeName &&
  (spec?.storageClassName ?? metadata?.annotations?.[CLASS_ANNOTATION]) === undefined;

/** Returns a phrase that follows the name of the member or Job that uses the claim. */
export const lacksClassPhrase = (claim: string): string =>
  `has no volume: the claim ${claim} names no class, and ${NO_DEFAULT_CLASS}`;

/** Finds the StorageClass that Kubernetes gives to a claim that names none. */
import type { StorageClass } from 'kubernetes-types/storage/v1.d.ts';

/** Returns the default StorageClass. If several are marked as default, Kubernetes uses the newest. */
export function defaultClassOf(classes: readonly StorageClass[]): StorageClass | undefined {
  const created = ({ metadata }: StorageClass): string => `${metadata?.creationTimestamp}`;
  const keys = ['storageclass', 'storageclass.beta'].map(
    (group) => `${group}.kubernetes.io/is-default-class`,
  );
  return classes
    .filter(({ metadata }) => keys.some((key) => metadata?.annotations?.[key] === 'true'))
    .sort((one, other) => created(other).localeCompare(created(one)))[0];
}

/**
 * Reports the StorageClass that Kubernetes chose for the members' volumes. The CRD's rule for
 * spec.storage.storageClassName reads it, to tell writing down the default from a change of class.
 */
import type { StatusFragment } from './status-fragment-types.ts';

export const defaultStorageClassStatus: StatusFragment = ({ observed: { mysql, children, claims } }) => {
  // The claim template is immutable, so it still lacks a class once the default is written down.
  const requested = children.statefulSet?.spec?.volumeClaimTemplates?.[0]?.spec ?? mysql.spec.storage;
  const isDefault = requested?.storageClassName === undefined;
  const [first, ...others] = new Set(claims.map(({ spec }) => spec?.storageClassName));
  return { defaultStorageClassName: isDefault && others.length === 0 ? first : undefined };
};

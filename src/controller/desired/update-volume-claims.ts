/**
 * Updates the members' volume claims. A StatefulSet's claim template is immutable, so each claim is updated
 * individually with its size (docs/adr/0006) and with the owner reference that deletes it with the Mysql. A
 * claim is never asked to shrink.
 */
import type { PersistentVolumeClaim } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { specSize } from '../../api/mysql.ts';
import { quantity } from '../../kubernetes/quantity.ts';
import { isOurs, isOwnedBy, ownerReference } from './owner-references.ts';

/**
 * Returns the fields to apply to a claim, or undefined if it is up to date. Size and owner are always sent
 * together, because an apply removes any field that an earlier apply set and this one omits. A claim that a
 * deleted Mysql of the same name still owns gets no second owner, which would stop its garbage collection.
 */
export function updatedClaim(
  mysql: Mysql,
  live: Live<PersistentVolumeClaim>,
  wanted: string = specSize(mysql),
): Named<PersistentVolumeClaim> | undefined {
  const owned = isOwnedBy(mysql, live);
  const shouldBeOwned = mysql.spec.storage?.whenDeleted === 'Delete' && isOurs(mysql, live);
  const has = `${live.spec?.resources?.requests?.storage ?? '0'}`;
  // An unbound claim cannot be resized, so it is expanded once it is bound.
  const isTooSmall = live.status?.phase === 'Bound' && (quantity(wanted) ?? 0) > (quantity(has) ?? 0);
  if (!isTooSmall && owned === shouldBeOwned) return undefined;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name: live.metadata.name,
      namespace: live.metadata.namespace,
      ...(shouldBeOwned ? { ownerReferences: [ownerReference(mysql)] } : {}),
    },
    spec: { resources: { requests: { storage: isTooSmall ? wanted : has } } },
  };
}

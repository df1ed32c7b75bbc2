/**
 * Builds the owner references and metadata of owned objects, and tests whether a live object belongs to a
 * Mysql.
 */
import type { ObjectMeta, OwnerReference } from 'kubernetes-types/meta/v1.d.ts';
import { controllerOf, type KubernetesObject, type Live, type Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { API_VERSION, KIND, LABEL, ownedLabels } from '../../api/object-names-labels-and-ports.ts';

/**
 * Returns a controller reference to the Mysql. blockOwnerDeletion is false, because true needs the permission
 * to set finalizers, and no owned object should delay a deletion.
 */
export const ownerReference = ({ metadata: { name, uid } }: Mysql): OwnerReference => ({
  apiVersion: API_VERSION,
  kind: KIND,
  name,
  uid,
  controller: true,
  blockOwnerDeletion: false,
});

type Marked = Pick<ObjectMeta, 'labels' | 'annotations'>;

/** Merges spec.commonMetadata with an object's `own` labels and annotations, which take precedence. */
export function withCommonMetadata({ spec: { commonMetadata: common } }: Mysql, own: Marked = {}): Marked {
  const labels = { ...common?.labels, ...own.labels };
  const annotations = { ...common?.annotations, ...own.annotations };
  return {
    ...(Object.keys(labels).length > 0 && { labels }),
    ...(Object.keys(annotations).length > 0 && { annotations }),
  };
}

/** Returns the metadata of an object that the Mysql owns, without spec.commonMetadata. */
export const bareMetadata = (mysql: Mysql, name: string): ObjectMeta & Named['metadata'] => ({
  name,
  namespace: mysql.metadata.namespace,
  labels: ownedLabels(mysql.metadata.name),
  ownerReferences: [ownerReference(mysql)],
});

/**
 * Returns the metadata of an object that the Mysql owns, with spec.commonMetadata and the object's `own`
 * labels and annotations.
 */
export function ownedMetadata(mysql: Mysql, name: string, own: Marked = {}): ObjectMeta & Named['metadata'] {
  const bare = bareMetadata(mysql, name);
  return { ...bare, ...withCommonMetadata(mysql, { ...own, labels: { ...own.labels, ...bare.labels } }) };
}

/**
 * Makes a Deployment the object's owner, so that the object is garbage-collected with it. The operator has no
 * permission to delete Services or PodDisruptionBudgets itself.
 */
export const ownedByDeployment = <T extends Named>({ metadata: { name, uid } }: Live, object: T): T => ({
  ...object,
  metadata: {
    ...object.metadata,
    ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name, uid }],
  },
});

export const isOwnedBy = (mysql: Mysql, object: KubernetesObject): boolean =>
  object.metadata?.ownerReferences?.some((owner) => owner.uid === mysql.metadata.uid) ?? false;

/**
 * True if this Mysql is the object's controller. An object without a controller, such as a retained Secret,
 * counts if it has the Mysql's cluster label. An object that a deleted Mysql of the same name still controls
 * does not count, because it is about to be garbage-collected.
 */
export function isOurs(mysql: Mysql, object: KubernetesObject): boolean {
  const controller = controllerOf(object);
  if (controller) return controller.uid === mysql.metadata.uid;
  return object.metadata?.labels?.[LABEL.cluster] === mysql.metadata.name;
}

/**
 * True if a deleted Mysql of the same name still owns the object, which will be garbage-collected within
 * seconds.
 */
export const isLeftOver = (mysql: Mysql, object: KubernetesObject): boolean =>
  !isOurs(mysql, object) &&
  (object.metadata?.ownerReferences ?? []).some(
    (owner) => owner.apiVersion === API_VERSION && owner.kind === KIND && owner.name === mysql.metadata.name,
  );

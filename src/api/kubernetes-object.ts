/**
 * Types of Kubernetes objects with guaranteed metadata. An object about to be written has a name and
 * namespace. An object that was read also has a UID and a resource version.
 */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';

/**
 * The fields common to all Kubernetes objects. `kind` and `apiVersion` are always set, even on list items.
 */
export interface KubernetesObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: ObjectMeta;
}

/** An object whose namespace and name are set. */
export type Named<T extends KubernetesObject = KubernetesObject> = T & {
  readonly metadata: { readonly namespace: string; readonly name: string };
};

/** An object that was read from the API server, which always sets its UID and resource version. */
export type Live<T extends KubernetesObject = KubernetesObject> = Named<T> & {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string };
};

/** Returns the owner reference of the object's controller. An object has at most one. */
export const controllerOf = ({ metadata }: KubernetesObject) =>
  metadata?.ownerReferences?.find((owner) => owner.controller);

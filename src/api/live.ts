/** Objects of the API, by what is known of them: those about to be written have names, those that were read have an identity too. */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';

/** What every object has. `kind` and `apiVersion` are always filled in, also on the items of a list. */
export interface KubernetesObject {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: ObjectMeta;
}

/** An object that says where it belongs. */
export type Named<T extends KubernetesObject = KubernetesObject> = T & {
  readonly metadata: { readonly namespace: string; readonly name: string };
};

/** An object as the API server gave it. The server fills in these fields of every object, so nobody has to ask whether they are there. */
export type Live<T extends KubernetesObject = KubernetesObject> = Named<T> & {
  readonly metadata: { readonly uid: string; readonly resourceVersion: string };
};

/** The owner that manages the object: there is one at most. */
export const controllerOf = ({ metadata }: KubernetesObject) =>
  metadata?.ownerReferences?.find((owner) => owner.controller);

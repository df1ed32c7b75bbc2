/**
 * Creates the claims of generic ephemeral volumes. Such a claim is owned by its pod and is deleted with it.
 */
import type { Api } from '../api/api-verbs.ts';
import { at, type JsonObject, textAt } from '../api/json-helpers.ts';
import { nameOf, namespaceOf, objectsAt, uidOf } from '../api/object-accessors.ts';
import { controllerOf, fromTemplate } from './owner-references.ts';

const MANAGER = { manager: 'kube-controller-manager' };

/** Returns the name of the claim behind a pod's volume, or undefined if the volume uses no claim. */
export const claimNameOf = (pod: JsonObject, volume: JsonObject): string | undefined =>
  volume.ephemeral
    ? `${nameOf(pod)}-${textAt(volume, 'name')}`
    : textAt(volume, 'persistentVolumeClaim', 'claimName');

/**
 * True if the pod may mount this claim. The claim of an ephemeral volume must be owned by the pod, since an
 * unrelated claim could have the same name.
 */
export const mayMountClaim = (pod: JsonObject, volume: JsonObject, claim: JsonObject): boolean =>
  !volume.ephemeral || controllerOf(claim)?.uid === uidOf(pod);

export function makeEphemeralClaims(api: Api, pod: JsonObject): void {
  const kind = api.kindOf('v1', 'PersistentVolumeClaim');
  for (const volume of objectsAt(pod, 'spec', 'volumes').filter((one) => one.ephemeral)) {
    const name = claimNameOf(pod, volume) ?? '';
    if (api.find(kind, namespaceOf(pod), name)) continue;
    const claim = fromTemplate(at(volume, 'ephemeral', 'volumeClaimTemplate'), pod, { name });
    api.create(kind, namespaceOf(pod), claim, MANAGER);
  }
}

/** A generic ephemeral volume: a claim that a pod brings with it. It belongs to the pod and goes with it. */
import type { Api } from '../api/api.ts';
import { at, type JsonObject, textAt } from '../api/json.ts';
import { nameOf, namespaceOf, objectsAt, uidOf } from '../api/objects.ts';
import { controllerOf, fromTemplate } from './owner.ts';

const MANAGER = { manager: 'kube-controller-manager' };

/** The name of the claim behind a volume; undefined: the volume has none. */
export const claimNameOf = (pod: JsonObject, volume: JsonObject): string | undefined =>
  volume.ephemeral
    ? `${nameOf(pod)}-${textAt(volume, 'name')}`
    : textAt(volume, 'persistentVolumeClaim', 'claimName');

/** A claim of that name may belong to somebody else. The pod must not get that one. */
export const mayUse = (pod: JsonObject, volume: JsonObject, claim: JsonObject): boolean =>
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

/** Builds the pods and volume claims of a StatefulSet as the real controller does. */
import { hash } from 'node:crypto';
import { at, copy, isObject, type Json, type JsonObject, same, sorted, textAt } from '../api/json-helpers.ts';
import { nameOf, objectsAt, uidOf } from '../api/object-accessors.ts';
import { controlledBy, referenceToOwner } from './owner-references.ts';

/** Returns the revision name for a workload's pod template. The same template always gives the same name. */
export function revisionOf(set: JsonObject): string {
  const template = JSON.stringify(sorted(at(set, 'spec', 'template') ?? null));
  return `${nameOf(set)}-${hash('sha256', template, 'hex').slice(0, 10)}`;
}

export const revisionOfPod = (pod: JsonObject): string | undefined =>
  textAt(pod, 'metadata', 'labels', 'controller-revision-hash');

export function podFor(set: JsonObject, ordinal: number): JsonObject {
  const name = `${nameOf(set)}-${ordinal}`;
  const template = at(set, 'spec', 'template');
  const spec = objectAt(template, 'spec');
  const claims = objectsAt(set, 'spec', 'volumeClaimTemplates').map(nameOf);
  const others = objectsAt(spec, 'volumes').filter(
    (volume) => !claims.includes(textAt(volume, 'name') ?? ''),
  );
  return {
    metadata: {
      name,
      generateName: `${nameOf(set)}-`,
      labels: {
        ...objectAt(template, 'metadata', 'labels'),
        'controller-revision-hash': revisionOf(set),
        'statefulset.kubernetes.io/pod-name': name,
        'apps.kubernetes.io/pod-index': `${ordinal}`,
      },
      annotations: objectAt(template, 'metadata', 'annotations'),
      ownerReferences: [controlledBy(set)],
    },
    spec: {
      ...spec,
      hostname: name,
      subdomain: textAt(set, 'spec', 'serviceName') ?? '',
      volumes: [
        ...claims.map((claim) => ({ name: claim, persistentVolumeClaim: { claimName: `${claim}-${name}` } })),
        ...others,
      ],
    },
  };
}

/** Builds the volume claims of the pod with this ordinal, one for each claim template. */
export const claimsFor = (set: JsonObject, ordinal: number): JsonObject[] =>
  objectsAt(set, 'spec', 'volumeClaimTemplates').map((template) => ({
    metadata: {
      ...objectAt(template, 'metadata'),
      name: `${nameOf(template)}-${nameOf(set)}-${ordinal}`,
      labels: {
        ...objectAt(template, 'metadata', 'labels'),
        ...objectAt(set, 'spec', 'selector', 'matchLabels'),
      },
    },
    spec: objectAt(template, 'spec'),
  }));

/**
 * Returns the claim with the owner references that the retention policy requires, or undefined if it already
 * has them. Garbage collection then deletes the claim with its StatefulSet (whenDeleted) or, after a
 * scale-down, with its pod (whenScaled).
 */
export function withOwners(
  claim: JsonObject,
  set: JsonObject,
  pod: JsonObject | undefined,
  wanted: boolean,
): JsonObject | undefined {
  const policy = objectAt(set, 'spec', 'persistentVolumeClaimRetentionPolicy');
  const own = new Set([uidOf(set), pod && uidOf(pod)]);
  const goesWithPod = !wanted && policy.whenScaled === 'Delete';
  const owners = [
    ...objectsAt(claim, 'metadata', 'ownerReferences').filter((owner) => !own.has(textAt(owner, 'uid'))),
    ...(goesWithPod && pod ? [referenceToOwner(pod)] : []),
    ...(!goesWithPod && policy.whenDeleted === 'Delete' ? [referenceToOwner(set)] : []),
  ];
  if (same(owners, objectsAt(claim, 'metadata', 'ownerReferences'))) return undefined;
  return { ...claim, metadata: { ...objectAt(claim, 'metadata'), ownerReferences: owners } };
}

/** A copy of the object at the path; empty when there is none. */
function objectAt(value: Json | undefined, ...path: readonly string[]): JsonObject {
  const found = at(value, ...path);
  return isObject(found) ? copy(found) : {};
}

/** Builds and reads owner references, and creates owned objects from a controller's template. */
import { at, isObject, type Json, type JsonObject, metadataOf, textAt } from '../api/json-helpers.ts';
import { nameOf, objectsAt, uidOf } from '../api/object-accessors.ts';

export const referenceToOwner = (owner: JsonObject): JsonObject => ({
  apiVersion: textAt(owner, 'apiVersion') ?? '',
  kind: textAt(owner, 'kind') ?? '',
  name: nameOf(owner),
  uid: uidOf(owner),
});

export const controlledBy = (owner: JsonObject): JsonObject => ({
  ...referenceToOwner(owner),
  controller: true,
  blockOwnerDeletion: true,
});

export const controllerOf = (object: JsonObject): JsonObject | undefined =>
  objectsAt(object, 'metadata', 'ownerReferences').find((owner) => owner.controller === true);

/**
 * Builds an object from a template, with `owner` as its controller. `own` adds or overrides metadata, such as
 * the name.
 */
export function fromTemplate(template: Json | undefined, owner: JsonObject, own: JsonObject): JsonObject {
  const { labels = {}, annotations = {} } = isObject(template) ? metadataOf(template) : {};
  const metadata = { labels, annotations, ownerReferences: [controlledBy(owner)], ...own };
  return { metadata, spec: at(template, 'spec') ?? {} };
}

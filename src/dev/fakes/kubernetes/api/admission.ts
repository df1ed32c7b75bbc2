/**
 * Prunes, defaults and validates an object before the fake API server stores it. Custom resources follow
 * their CRD's schema.
 */

import { builtInDefaults } from './built-in-defaults.ts';
import { applyDefaults, prune } from './crd-defaults-and-pruning.ts';
import { dropEmpties } from './drop-empty-fields.ts';
import { copy, type JsonObject, textAt } from './json-helpers.ts';
import { apiVersionOf, type Kind } from './kinds.ts';
import { invalid, StatusError } from './status-error.ts';
import { builtInValidationErrors } from './validate-built-in.ts';
import { validate } from './validate-custom-resource.ts';
import { pruneMetadata, validateMetadata } from './validate-metadata.ts';

/**
 * Removes unknown fields from `object`, fills in its defaults and validates it, all in place. `onDropped`
 * receives the removed fields. Throws Invalid or BadRequest.
 */
export function admit(
  kind: Kind,
  object: JsonObject,
  before: JsonObject | undefined,
  onDropped: (fields: readonly string[]) => void,
): void {
  const { schema } = kind;
  const name = textAt(object, 'metadata', 'name') ?? '';
  const dropped = [...pruneMetadata(kind, object), ...(schema ? prune(schema, object) : [])];
  if (dropped.length > 0) onDropped(dropped);
  if (schema) applyDefaults(schema, object);
  else {
    dropEmpties(kind, object);
    builtInDefaults(kind, object, before);
  }
  const faults = [
    ...validateMetadata(kind, object),
    ...(schema ? validate(schema, object, before) : builtInValidationErrors(kind, object, before)),
  ];
  if (faults.length > 0) throw invalid(kind.kind, kind.group, name, faults);
}

/**
 * Throws if a server-side apply contains a field that the schema lacks. A real API server was observed to
 * respond with 500, not 422.
 */
export function refuseUnknownFields(kind: Kind, intent: JsonObject): void {
  const [unknown] = kind.schema ? prune(kind.schema, copy(intent)) : [];
  if (unknown === undefined) return;
  const who = `${textAt(intent, 'metadata', 'namespace') ?? ''}/${textAt(intent, 'metadata', 'name') ?? ''}`;
  throw new StatusError(
    'Unknown',
    `failed to create typed patch object (${who}; ${apiVersionOf(kind)}, Kind=${kind.kind}): .${unknown}: field not declared in schema`,
  );
}

/** Throws BadRequest if the kind or apiVersion in the request body does not match the URL. */
export function checkType(kind: Kind, object: JsonObject): void {
  const wanted = apiVersionOf(kind);
  if (
    (object.kind !== undefined && object.kind !== kind.kind) ||
    (object.apiVersion !== undefined && object.apiVersion !== wanted)
  ) {
    throw new StatusError(
      'BadRequest',
      `the object provided (${String(object.apiVersion)}, ${String(object.kind)}) does not match the resource (${wanted}, ${kind.kind})`,
    );
  }
}

/**
 * Checks the preconditions of a write: any name, UID or resourceVersion in the request must match the live
 * object.
 */
import { type JsonObject, metadataOf, textAt } from './json-helpers.ts';
import type { Kind } from './kinds.ts';
import { conflict, invalid, StatusError } from './status-error.ts';
import type { Stored } from './store.ts';

const MODIFIED =
  'the object has been modified; please apply your changes to the latest version and try again';

/** The built-in kinds whose updates must include a resourceVersion, as those of all custom resources must. */
const CONDITIONAL: ReadonlySet<string> = new Set(['PodDisruptionBudget', 'CustomResourceDefinition']);

/** Throws BadRequest if the name or namespace in the request body differs from the URL's. */
export function checkMatchesUrl(
  kind: Kind,
  namespace: string,
  name: string | undefined,
  body: JsonObject,
): void {
  const { namespace: inside = namespace, name: called = name } = metadataOf(body);
  if (name !== undefined && called !== name) {
    const names = `the name of the object (${String(called)}) does not match the name on the URL (${name})`;
    throw new StatusError('BadRequest', names);
  }
  if (kind.namespaced && inside !== '' && inside !== namespace) {
    throw new StatusError(
      'BadRequest',
      'the namespace of the provided object does not match the namespace sent on the request',
    );
  }
}

/**
 * Throws Conflict if an update's UID or resourceVersion differs from the live object's, or Invalid if a
 * required resourceVersion is missing.
 */
export function checkUpdate(kind: Kind, stored: Stored, body: JsonObject): void {
  const { uid, resourceVersion } = metadataOf(body);
  const live = metadataOf(stored.object);
  if (uid && uid !== live.uid) throw preconditionFailed(kind, stored, 'UID', String(uid), String(live.uid));
  if (resourceVersion && resourceVersion !== live.resourceVersion) throw modified(kind, stored.name);
  if (!resourceVersion && (kind.schema || CONDITIONAL.has(kind.kind))) {
    const fault = {
      field: 'metadata.resourceVersion',
      reason: 'FieldValueInvalid',
      message: 'Invalid value: 0: must be specified for an update',
    } as const;
    throw invalid(kind.plural, kind.group, stored.name, [fault]);
  }
}

/**
 * Throws Invalid if a patch's UID differs from the live object's, or Conflict if its resourceVersion does.
 * Both are optional.
 */
export function checkPatch(kind: Kind, stored: Stored, body: JsonObject): void {
  const { uid, resourceVersion } = metadataOf(body);
  const live = metadataOf(stored.object);
  if (uid && uid !== live.uid) {
    const message = `Invalid value: ${JSON.stringify(uid)}: field is immutable`;
    throw invalid(kind.kind, kind.group, stored.name, [
      { field: 'metadata.uid', reason: 'FieldValueInvalid', message },
    ]);
  }
  if (resourceVersion && resourceVersion !== live.resourceVersion) throw modified(kind, stored.name);
}

/**
 * Throws Conflict if an apply gives a UID or resourceVersion for an object that does not exist, as observed
 * on a real API server.
 */
export function checkAbsent(kind: Kind, name: string, body: JsonObject): void {
  const { uid, resourceVersion } = metadataOf(body);
  if (uid) {
    const why = `uid mismatch: the provided object specified uid ${String(uid)}, and no existing object was found`;
    throw conflict(kind.plural, kind.group, name, why);
  }
  if (resourceVersion) throw modified(kind, name);
}

/**
 * Throws Conflict if the UID or resourceVersion in a deletion's preconditions differs from the live object's.
 */
export function checkDelete(
  kind: Kind,
  stored: Stored,
  wanted: { readonly uid?: string; readonly resourceVersion?: string },
): void {
  const uid = textAt(stored.object, 'metadata', 'uid');
  const version = textAt(stored.object, 'metadata', 'resourceVersion');
  if (wanted.uid && wanted.uid !== uid) throw preconditionFailed(kind, stored, 'UID', wanted.uid, uid);
  if (wanted.resourceVersion && wanted.resourceVersion !== version)
    throw preconditionFailed(kind, stored, 'ResourceVersion', wanted.resourceVersion, version);
}

const modified = (kind: Kind, name: string): StatusError => conflict(kind.plural, kind.group, name, MODIFIED);

function preconditionFailed(
  kind: Kind,
  stored: Stored,
  what: string,
  wanted: string,
  found: string | undefined,
): StatusError {
  const why = `Precondition failed: ${what} in precondition: ${wanted}, ${what} in object meta: ${found}`;
  return conflict(kind.plural, kind.group, stored.name, why);
}

/**
 * Implements the verbs of the Kubernetes API on an in-memory store. Controllers and tests call them in
 * process, and server.ts serves them over HTTP. Returned objects are frozen, and a rejected request throws a
 * StatusError.
 */
import { randomUUID } from 'node:crypto';
import { admit, checkType, refuseUnknownFields } from './admission.ts';
import { type DeleteOptions, Deletion, hasFinalizers } from './deletion.ts';
import { toStorageVersion as storedForm, toRequestedVersion } from './event-conversion.ts';
import {
  afterUpdate,
  fromManagedFields,
  type Manager,
  type Managers,
  sameManagers,
  toManagedFields,
  withManager,
} from './field-managers.ts';
import { at, copy, isObject, type Json, type JsonObject, metadataOf, same, textAt } from './json-helpers.ts';
import { apiVersionOf, BUILT_IN, customKinds, type Kind, resourceKey } from './kinds.ts';
import { mergeStrategyOf } from './list-merge-strategies.ts';
import { fieldsOf } from './managed-field-paths.ts';
import { isTerminating, timestamp } from './object-accessors.ts';
import { jsonMergePatch, jsonPatch, strategicMergePatch } from './patch.ts';
import { checkAbsent, checkDelete, checkMatchesUrl, checkPatch, checkUpdate } from './preconditions.ts';
import { applyIntent } from './server-side-apply.ts';
import { alreadyExists, notFound, StatusError } from './status-error.ts';
import { type Change, Store, type Stored } from './store.ts';

export interface ApiOptions {
  readonly clock?: () => Date;
  readonly uid?: () => string;
  readonly store?: Store;
}

export interface WriteOptions {
  readonly manager?: string;
  readonly dryRun?: boolean;
  readonly subresource?: 'status';
  /** Called with the fields that were dropped because the schema does not know them. */
  readonly onDropped?: (fields: readonly string[]) => void;
}

export interface PatchOptions extends WriteOptions {
  /**
   * Makes a server-side apply take over conflicting fields from their managers. Other patch types ignore it.
   */
  readonly force?: boolean;
}

export type PatchType = 'apply' | 'json' | 'merge' | 'strategic';

export class Api {
  readonly store: Store;
  readonly #clock: () => Date;
  readonly #uid: () => string;
  readonly #deletion: Deletion;
  #kinds: { readonly of: unknown; readonly all: readonly Kind[] } = { of: undefined, all: BUILT_IN };
  /**
   * True if a fake kubelet is attached. A deleted pod then remains until the kubelet has stopped it, and
   * otherwise it is removed at once.
   */
  nodePresent = false;

  constructor({ clock = () => new Date(), uid = randomUUID, store = new Store() }: ApiOptions = {}) {
    this.#clock = clock;
    this.#uid = uid;
    this.store = store;
    this.#deletion = new Deletion(this, () => this.#now());
  }

  /** Returns the built-in kinds and those of the currently installed CRDs. */
  kinds(): readonly Kind[] {
    const crds = this.store.list('customresourcedefinitions.apiextensions.k8s.io', undefined);
    // The store returns the same array until a CRD changes, so the array serves as the cache key.
    if (crds !== this.#kinds.of) {
      this.#kinds = { of: crds, all: [...BUILT_IN, ...crds.flatMap(({ object }) => customKinds(object))] };
    }
    return this.#kinds.all;
  }

  /** Looks up a kind by the parts of its URL. Throws NotFound if it is not served. */
  kind(group: string, version: string, plural: string): Kind {
    const found = this.kinds().find(
      (one) => one.group === group && one.version === version && one.plural === plural,
    );
    if (!found) throw new StatusError('NotFound', 'the server could not find the requested resource');
    return found;
  }

  /** Looks up a kind by an object's `apiVersion` and `kind` fields. Throws NotFound if it is not served. */
  kindOf(apiVersion: string, name: string): Kind {
    const found = this.kinds().find((one) => apiVersionOf(one) === apiVersion && one.kind === name);
    if (!found) throw new StatusError('NotFound', `no matches for kind "${name}" in version "${apiVersion}"`);
    return found;
  }

  /** Returns an object, or throws NotFound if it does not exist. */
  get(kind: Kind, namespace: string, name: string): JsonObject {
    return toRequestedVersion(kind, this.#stored(kind, namespace, name).object);
  }

  find(kind: Kind, namespace: string, name: string): JsonObject | undefined {
    const stored = this.#find(kind, namespace, name);
    return stored && toRequestedVersion(kind, stored.object);
  }

  list(kind: Kind, namespace?: string): readonly JsonObject[] {
    return this.store
      .list(resourceKey(kind), kind.namespaced ? namespace : undefined)
      .map(({ object }) => toRequestedVersion(kind, object));
  }

  create(kind: Kind, namespace: string, body: JsonObject, options: WriteOptions = {}): JsonObject {
    checkType(kind, body);
    checkMatchesUrl(kind, namespace, undefined, body);
    const object = copy(body);
    const metadata = metadataOf(object);
    if (metadata.resourceVersion)
      throw new StatusError('Unknown', 'resourceVersion should not be set on objects to be created');
    const isTaken = (name: string) => this.#find(kind, namespace, name) !== undefined;
    const name = textAt(metadata, 'name') || generatedName(kind, metadata, this.#uid, isTaken);
    if (this.#find(kind, namespace, name)) throw alreadyExists(kind.plural, kind.group, name);
    this.#checkNamespace(kind, namespace);
    if (kind.status) delete object.status;
    object.metadata = { ...metadata, name, ...(kind.namespaced ? { namespace } : {}) };
    const manager = this.#manager(kind, options, 'Update');
    return this.#write(kind, undefined, object, options, (final) => {
      const fields = fieldsOf(partOf(kind, final, undefined), mergeStrategyOf(kind));
      return withManager([], { ...manager, fields: new Set(fields.keys()) });
    });
  }

  /**
   * Replaces the object, or only its status when that is the subresource. A resourceVersion in the body is a
   * precondition; an update of a custom resource must have one.
   */
  update(
    kind: Kind,
    namespace: string,
    name: string,
    body: JsonObject,
    options: WriteOptions = {},
  ): JsonObject {
    checkType(kind, body);
    checkMatchesUrl(kind, namespace, name, body);
    const stored = this.#stored(kind, namespace, name);
    checkUpdate(kind, stored, body);
    return this.#replace(kind, stored, body, options);
  }

  patch(
    kind: Kind,
    namespace: string,
    name: string,
    type: PatchType,
    body: Json,
    options: PatchOptions = {},
  ): JsonObject {
    if (type === 'apply') return this.#apply(kind, namespace, name, body, options);
    const stored = this.#stored(kind, namespace, name);
    const live = this.#withManagedFields(kind, stored, type, body);
    const patched =
      type === 'json'
        ? jsonPatch(live, body)
        : type === 'merge' || kind.schema
          ? jsonMergePatch(live, body)
          : strategicMergePatch(live, body, mergeStrategyOf(kind));
    if (!isObject(patched)) throw new StatusError('BadRequest', 'a patch must leave an object');
    checkMatchesUrl(kind, namespace, name, patched);
    if (isObject(body)) checkPatch(kind, stored, body);
    return this.#replace(kind, stored, patched, options);
  }

  /**
   * Deletes an object. Returns undefined if it was removed at once, or the terminating object if it has to
   * wait for finalizers or the kubelet.
   */
  delete(kind: Kind, namespace: string, name: string, options: DeleteOptions = {}): JsonObject | undefined {
    const stored = this.#stored(kind, namespace, name);
    checkDelete(kind, stored, options);
    return options.dryRun ? undefined : this.#deletion.delete(kind, stored, options);
  }

  /**
   * Deletes all objects whose owners are gone, as the garbage collector does; returns how many there were.
   */
  collectGarbage(): number {
    return this.#deletion.collectGarbage();
  }

  onChange(listener: (change: Change) => void): () => void {
    return this.store.onChange(listener);
  }

  managersOf(kind: Kind, namespace: string, name: string): Managers {
    return this.#find(kind, namespace, name)?.managers ?? [];
  }

  #apply(kind: Kind, namespace: string, name: string, body: Json, options: PatchOptions): JsonObject {
    if (!isObject(body)) throw new StatusError('BadRequest', 'an apply configuration must be an object');
    if (!options.manager) {
      const why = 'fieldManager: Required value: is required for apply patch';
      throw new StatusError('Invalid', `PatchOptions.meta.k8s.io "" is invalid: ${why}`);
    }
    checkType(kind, body);
    checkMatchesUrl(kind, namespace, name, body);
    if (metadataOf(body).managedFields)
      throw new StatusError('BadRequest', 'metadata.managedFields must be nil');
    const intent = partOf(kind, body, options.subresource);
    refuseUnknownFields(kind, intent);
    const stored = this.#find(kind, namespace, name);
    if (!stored && options.subresource) throw notFound(kind.plural, kind.group, name);
    const manager = this.#manager(kind, options, 'Apply');
    const shape = mergeStrategyOf(kind);
    if (!stored) {
      checkAbsent(kind, name, body);
      this.#checkNamespace(kind, namespace);
      const metadata = { ...metadataOf(body), name, ...(kind.namespaced ? { namespace } : {}) };
      const object = { ...copy(intent), metadata };
      const fields = new Set(fieldsOf(object, shape).keys());
      return this.#write(kind, undefined, object, options, () => [{ ...manager, fields }]);
    }
    checkPatch(kind, stored, body);
    const { force = false } = options;
    const merged = applyIntent(stored.object, intent, stored.managers, manager, { force, shape });
    return this.#write(kind, stored, merged.object, options, () =>
      withManager(stored.managers, { ...manager, fields: merged.owned }, merged.taken),
    );
  }

  /**
   * Returns the live object for a patch to modify. managedFields are stored separately, and are included only
   * for a JSON Patch that refers to them.
   */
  #withManagedFields(kind: Kind, stored: Stored, type: PatchType, body: Json): JsonObject {
    const live = toRequestedVersion(kind, stored.object);
    const reaches = type === 'json' && JSON.stringify(body).includes('"/metadata/managedFields');
    return reaches
      ? { ...live, metadata: { ...metadataOf(live), managedFields: toManagedFields(stored.managers) } }
      : live;
  }

  /**
   * Stores the result of an update or of a patch other than an apply. The field manager becomes the owner of
   * every field that it changed.
   */
  #replace(kind: Kind, stored: Stored, body: JsonObject, options: WriteOptions): JsonObject {
    const part = partOf(kind, body, options.subresource);
    const kept = options.subresource
      ? { ...stored.object, ...part }
      : { ...part, ...(kind.status ? pick(stored.object, 'status') : {}) };
    const { managedFields, ...metadata } = metadataOf(options.subresource ? stored.object : body);
    for (const field of SERVER_OWNED_METADATA) {
      const value = at(stored.object, 'metadata', field);
      if (value === undefined) delete metadata[field];
      else metadata[field] = value;
    }
    const rewritten = metadataOf(body).managedFields;
    const managers = rewritten ? fromManagedFields(rewritten) : stored.managers;
    const shape = mergeStrategyOf(kind);
    return this.#write(kind, stored, copy({ ...kept, metadata }), options, (final) => {
      const [before, after] = withoutEqualParts(toRequestedVersion(kind, stored.object), final);
      const manager = this.#manager(kind, options, 'Update');
      return afterUpdate(managers, manager, fieldsOf(before, shape), fieldsOf(after, shape));
    });
  }

  /**
   * The last step of every write: runs admission, sets the server's metadata and stores the object. A write
   * that changes nothing is skipped.
   */
  #write(
    kind: Kind,
    before: Stored | undefined,
    object: JsonObject,
    options: WriteOptions,
    managersFor: (final: JsonObject) => Managers,
  ): JsonObject {
    object.apiVersion = apiVersionOf(kind);
    object.kind = kind.kind;
    // Assign the UID before admission, which copies a Job's UID into its labels.
    if (!before) object.metadata = { ...metadataOf(object), uid: this.#uid() };
    admit(kind, object, before && toRequestedVersion(kind, before.object), options.onDropped ?? (() => {}));
    const final = this.#withServerMetadata(kind, before?.object, object);
    const managers = managersFor(final);
    const next = storedForm(kind, final);
    if (before && isUnchanged(before, next, managers)) return toRequestedVersion(kind, before.object);
    if (options.dryRun) return final;
    // Removing the last finalizer of a terminating object deletes it. As observed on a real API server,
    // watchers get DELETED without a preceding MODIFIED.
    const ends = isTerminating(final) && !hasFinalizers(final) && kind.kind !== 'Namespace';
    if (before && ends && !(kind.kind === 'Pod' && this.nodePresent)) {
      this.#deletion.remove(before);
      return final;
    }
    const stored = this.store.put({
      resource: resourceKey(kind),
      namespace: kind.namespaced ? (textAt(final, 'metadata', 'namespace') ?? '') : '',
      name: textAt(final, 'metadata', 'name') ?? '',
      object: next,
      managers,
    });
    return toRequestedVersion(kind, stored.object);
  }

  #withServerMetadata(kind: Kind, before: JsonObject | undefined, object: JsonObject): JsonObject {
    const generation = Number(at(before, 'metadata', 'generation') ?? 0);
    const counted = before && same(specOf(before), specOf(object)) ? generation : generation + 1;
    return {
      ...object,
      metadata: {
        ...metadataOf(object),
        uid: textAt(before, 'metadata', 'uid') ?? textAt(object, 'metadata', 'uid') ?? '',
        creationTimestamp: textAt(before, 'metadata', 'creationTimestamp') ?? this.#now(),
        ...(kind.schema || kind.status ? { generation: counted } : {}),
      },
    };
  }

  #manager(kind: Kind, options: WriteOptions, operation: Manager['operation']): Manager {
    return {
      name: options.manager ?? 'unknown',
      operation,
      subresource: options.subresource ?? '',
      apiVersion: apiVersionOf(kind),
      time: this.#now(),
      fields: new Set(),
    };
  }

  #find(kind: Kind, namespace: string, name: string): Stored | undefined {
    return this.store.get(resourceKey(kind), kind.namespaced ? namespace : '', name);
  }

  #stored(kind: Kind, namespace: string, name: string): Stored {
    const stored = this.#find(kind, namespace, name);
    if (!stored) throw notFound(kind.plural, kind.group, name);
    return stored;
  }

  #checkNamespace(kind: Kind, namespace: string): void {
    if (!kind.namespaced) return;
    const found = this.store.get('namespaces.', '', namespace);
    if (!found) throw notFound('namespaces', '', namespace);
    if (isTerminating(found.object)) {
      throw new StatusError(
        'Forbidden',
        `unable to create new content in namespace ${namespace} because it is being terminated`,
      );
    }
  }

  #now(): string {
    return timestamp(this.#clock());
  }
}

/** The metadata fields that an update cannot change. Their values in the request body are ignored. */
const SERVER_OWNED_METADATA = [
  'uid',
  'creationTimestamp',
  'deletionTimestamp',
  'deletionGracePeriodSeconds',
  'generation',
  'namespace',
  'name',
  'resourceVersion',
];

/**
 * Returns the part of an object that a write may change: the status for a write to the status subresource,
 * and otherwise everything else. For a kind without that subresource, it returns the whole object.
 */
function partOf(kind: Kind, object: JsonObject, subresource: 'status' | undefined): JsonObject {
  if (!kind.status) return object;
  if (subresource)
    return { ...pick(object, 'apiVersion'), ...pick(object, 'kind'), ...pick(object, 'status') };
  const { status, ...rest } = object;
  return rest;
}

function pick(object: JsonObject, key: string): JsonObject {
  const value = object[key];
  return value === undefined ? {} : { [key]: value };
}

/**
 * Returns an object without its metadata and status. A change of this part increments metadata.generation.
 */
const specOf = ({ metadata, status, ...rest }: JsonObject): JsonObject => rest;

/**
 * Drops the top-level fields that are equal in both objects, since they cannot change field ownership. This
 * saves work, because most writes change only the status.
 */
function withoutEqualParts(before: JsonObject, after: JsonObject): readonly [JsonObject, JsonObject] {
  const differing = (object: JsonObject, other: JsonObject): JsonObject =>
    Object.fromEntries(Object.entries(object).filter(([key, value]) => !same(value, other[key])));
  return [differing(before, after), differing(after, before)];
}

function isUnchanged(before: Stored, next: JsonObject, managers: Managers): boolean {
  const withoutVersion = (object: JsonObject): JsonObject => {
    const { resourceVersion, ...metadata } = metadataOf(object);
    return { ...object, metadata };
  };
  return same(withoutVersion(before.object), withoutVersion(next)) && sameManagers(before.managers, managers);
}

/**
 * Returns an unused name for `metadata.generateName`. Like Kubernetes, it appends five random characters, and
 * truncates the prefix so that the name fits in a label.
 */
function generatedName(
  kind: Kind,
  metadata: JsonObject,
  uid: () => string,
  isTaken: (name: string) => boolean,
): string {
  const prefix = textAt(metadata, 'generateName');
  if (!prefix) {
    const what = kind.group ? `${kind.kind}.${kind.group}` : kind.kind;
    const why = 'metadata.name: Required value: name or generateName is required';
    throw new StatusError('Invalid', `${what} "" is invalid: ${why}`);
  }
  for (;;) {
    const name = `${prefix.slice(0, 58)}${uid().slice(3, 8)}`;
    if (!isTaken(name)) return name;
  }
}

/**
 * Implements deletion and garbage collection. An object that must wait for finalizers or the kubelet first
 * gets a deletionTimestamp. When it is removed, the objects that it owned are deleted too.
 */
import { at, type JsonObject, metadataOf, textAt } from './json-helpers.ts';
import { customKinds, type Kind, resourceKey } from './kinds.ts';
import { isTerminating, timestamp, uidOf } from './object-accessors.ts';
import { ownerUids, type Store, type Stored } from './store.ts';

export interface DeleteOptions {
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly propagation?: 'Background' | 'Foreground' | 'Orphan';
  readonly gracePeriodSeconds?: number;
  readonly dryRun?: boolean;
}

/** The part of the API that deletion needs. */
interface DeletionContext {
  readonly store: Store;
  readonly nodePresent: boolean;
  kinds(): readonly Kind[];
}

export class Deletion {
  readonly #api: DeletionContext;
  readonly #now: () => string;

  constructor(api: DeletionContext, now: () => string) {
    this.#api = api;
    this.#now = now;
  }

  /**
   * Deletes an object. Returns undefined if it was removed at once, or the terminating object if it has to
   * wait.
   */
  delete(kind: Kind, stored: Stored, options: DeleteOptions): JsonObject | undefined {
    const { store } = this.#api;
    const uid = uidOf(stored.object);
    if ((options.propagation ?? defaultPropagation(kind)) === 'Orphan') this.#orphanDependents(uid);
    const held = hasFinalizers(stored.object);
    const grace = kind.kind === 'Pod' ? (options.gracePeriodSeconds ?? graceOf(stored.object)) : 0;
    // A pod without an IP address has not started, so the kubelet has nothing to stop.
    const running = this.#api.nodePresent && at(stored.object, 'status', 'podIP') !== undefined && grace > 0;
    if (kind.kind === 'Namespace') return this.#deleteNamespace(stored);
    if (options.propagation === 'Foreground') this.#deleteDependents(stored);
    const current = store.get(stored.resource, stored.namespace, stored.name);
    if (!current) return undefined;
    const marked = isTerminating(current.object)
      ? current
      : this.#mark(current, running ? grace : 0, held || kind.kind === 'Pod');
    if (held || running) return marked.object;
    this.remove(marked);
    return undefined;
  }

  /** Removes the object at once, even if it still has finalizers, and deletes its dependents. */
  remove(stored: Stored): void {
    const { store } = this.#api;
    store.remove(stored);
    this.#deleteDependents(stored);
    const kinds = stored.resource.startsWith('customresourcedefinitions.') ? customKinds(stored.object) : [];
    for (const kind of kinds) for (const one of store.list(resourceKey(kind), undefined)) this.remove(one);
    const namespace = store.get('namespaces.', '', stored.namespace);
    if (namespace && isTerminating(namespace.object)) this.#removeEmptyNamespace(namespace);
  }

  /** Deletes all objects whose owners are gone; returns how many there were. */
  collectGarbage(): number {
    const { store } = this.#api;
    const orphans = [...store.all()].filter(({ object }) => {
      const owners = ownerUids(object);
      return owners.length > 0 && owners.every((uid) => !store.hasUid(uid));
    });
    for (const orphan of orphans) this.#deleteIfThere(orphan);
    return orphans.length;
  }

  /**
   * Sets the object's deletionTimestamp if `needed`. Pods always get one, so that watchers see a pod
   * terminate before it disappears.
   */
  #mark(stored: Stored, grace: number, needed: boolean): Stored {
    if (!needed) return stored;
    const metadata = {
      ...metadataOf(stored.object),
      // As on a real API server, the timestamp is the end of the grace period.
      deletionTimestamp: timestamp(new Date(Date.parse(this.#now()) + grace * 1_000)),
      deletionGracePeriodSeconds: grace,
    };
    return this.#api.store.put({ ...stored, object: { ...stored.object, metadata } });
  }

  #deleteDependents(owner: Stored): void {
    const { store } = this.#api;
    const uid = uidOf(owner.object);
    for (const dependent of store.ownedBy(uid)) {
      const others = ownerUids(dependent.object).filter((one) => one !== uid && store.hasUid(one));
      if (others.length === 0) this.#deleteIfThere(dependent);
    }
  }

  #orphanDependents(uid: string): void {
    const { store } = this.#api;
    for (const dependent of store.ownedBy(uid)) {
      const { ownerReferences, ...metadata } = metadataOf(dependent.object);
      const others = (Array.isArray(ownerReferences) ? ownerReferences : []).filter(
        (owner) => textAt(owner, 'uid') !== uid,
      );
      const kept = others.length > 0 ? { ...metadata, ownerReferences: others } : metadata;
      store.put({ ...dependent, object: { ...dependent.object, metadata: kept } });
    }
  }

  /**
   * Marks a namespace as Terminating and deletes its contents. It accepts no new objects, and is removed once
   * it is empty.
   */
  #deleteNamespace(stored: Stored): JsonObject | undefined {
    if (isTerminating(stored.object)) return stored.object;
    const object = { ...stored.object, status: { phase: 'Terminating' } };
    const marked = this.#mark({ ...stored, object }, 0, true);
    // The real namespace controller may delete the Secrets first. The operator has to cope with that, so it
    // happens here every time.
    const order = ({ resource }: Stored) => (resource === 'secrets.' ? 0 : 1);
    const inside = this.#inside(stored.name).sort((a, b) => order(a) - order(b));
    for (const one of inside) this.#deleteIfThere(one);
    this.#removeEmptyNamespace(marked);
    return this.#api.store.get(marked.resource, '', marked.name)?.object;
  }

  #removeEmptyNamespace(namespace: Stored): void {
    const { store } = this.#api;
    const there = store.get(namespace.resource, '', namespace.name);
    if (there && this.#inside(there.name).length === 0) store.remove(there);
  }

  #inside(namespace: string): Stored[] {
    return [...this.#api.store.all()].filter((stored) => stored.namespace === namespace);
  }

  /** Deletes an object unless a cascading deletion has already removed it. */
  #deleteIfThere({ resource, namespace, name }: Stored): void {
    const kind = this.#api.kinds().find((one) => resourceKey(one) === resource);
    const stored = this.#api.store.get(resource, namespace, name);
    if (kind && stored) this.delete(kind, stored, { propagation: 'Background' });
  }
}

/**
 * Returns the propagation policy for a deletion that specifies none. Kubernetes orphans a Job's pods by
 * default, for backward compatibility.
 */
export const defaultPropagation = ({ kind }: Kind) => (kind === 'Job' ? 'Orphan' : 'Background');

export function hasFinalizers(object: JsonObject): boolean {
  const finalizers = at(object, 'metadata', 'finalizers');
  return Array.isArray(finalizers) && finalizers.length > 0;
}

/** Returns a pod's terminationGracePeriodSeconds, or the Kubernetes default of 30. */
const graceOf = (pod: JsonObject): number => Number(at(pod, 'spec', 'terminationGracePeriodSeconds') ?? 30);

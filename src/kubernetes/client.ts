/** Implements the `Cluster` interface by turning each call into a request to the Kubernetes API. */
import type { Event as CoreEvent } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlDatabase } from '../api/database.ts';
import type { Mysql } from '../api/mysql.ts';
import { API_VERSION, FIELD_MANAGER, KIND } from '../api/object-names-labels-and-ports.ts';
import type { MysqlSource } from '../api/source.ts';
import { Permanent, Retryable } from '../errors.ts';
import type {
  Cluster,
  EventToRecord,
  Identity,
  ImagePatch,
  Kind,
  Kinds,
  KubernetesObject,
  Live,
  MetadataPatch,
  Named,
  ObjectReference,
  SpecPatch,
} from './client-interface.ts';
import type { Request, Send } from './request.ts';
import {
  apiVersionOf,
  collectionPath,
  coreEventsPath,
  eventsPath,
  objectPath,
  referencePath,
} from './resource-paths.ts';

/**
 * The content type of a server-side apply; in our tests the API server accepted no other. The body may be
 * JSON, because JSON is valid YAML.
 */
const APPLY = 'application/apply-patch+yaml';
const MERGE = 'application/merge-patch+json';
/**
 * The content type of a strategic merge patch. It merges containers by name, whereas a plain merge patch
 * replaces the whole list.
 */
const STRATEGIC = 'application/strategic-merge-patch+json';
const METADATA = 'application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1';
/**
 * The maximum size of an Event's `note`. The API server was observed to count UTF-8 bytes, although its error
 * message says characters.
 */
const MAX_EVENT_NOTE_BYTES = 1_024;

interface List<T> {
  readonly items: readonly T[];
  readonly metadata?: { readonly continue?: string };
}

export interface ClientOptions {
  readonly send: Send;
  readonly clock: () => Date;
  /** Names this process in Events (reportingInstance), for example the pod's name. */
  readonly instance: string;
}

export class KubernetesClient implements Cluster {
  readonly #send: Send;
  readonly #clock: () => Date;
  readonly #instance: string;

  constructor({ send, clock, instance }: ClientOptions) {
    this.#send = send;
    this.#clock = clock;
    this.#instance = instance;
  }

  get<K extends Kind>(kind: K, namespace: string, name: string, signal: AbortSignal) {
    return this.#find(kind, { path: objectPath(kind, namespace, name) }, signal);
  }

  async getMetadata(kind: Kind, namespace: string, name: string, signal: AbortSignal) {
    const path = objectPath(kind, namespace, name);
    const live: Live | undefined = await this.#find(
      kind,
      { path, query: { resourceVersion: '0' }, accept: METADATA },
      signal,
    );
    return live?.metadata;
  }

  async getReferenced(reference: ObjectReference, signal: AbortSignal): Promise<unknown> {
    try {
      return await this.#send({ method: 'GET', path: referencePath(reference) }, signal);
    } catch (error) {
      if (error instanceof Permanent && error.code === 404) return undefined;
      throw error;
    }
  }

  async #find<K extends Kind>(kind: K, request: Omit<Request, 'method'>, signal: AbortSignal) {
    try {
      return asLive(kind, await this.#send({ method: 'GET', ...request }, signal));
    } catch (error) {
      if (error instanceof Permanent && error.code === 404) return undefined;
      throw error;
    }
  }

  async list<K extends Kind>(
    kind: K,
    namespace: string,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]>[]> {
    const query = { labelSelector: selector(labels) };
    const response = await this.#send(
      { method: 'GET', path: collectionPath(kind, namespace), query },
      signal,
    );
    return withKind(kind, (response as List<Kinds[K]>).items);
  }

  async *pages<K extends Kind>(
    kind: K,
    { labels, limit }: { readonly labels?: Readonly<Record<string, string>>; readonly limit: number },
    signal: AbortSignal,
  ): AsyncIterable<readonly Live<Kinds[K]>[]> {
    let next = '';
    do {
      const query = {
        limit: `${limit}`,
        ...(labels ? { labelSelector: selector(labels) } : {}),
        ...(next ? { continue: next } : {}),
      };
      let page: List<Kinds[K]>;
      try {
        page = (await this.#send({ method: 'GET', path: collectionPath(kind), query }, signal)) as List<
          Kinds[K]
        >;
      } catch (error) {
        // The continue token has expired. Restart the list, since it does no harm to see an object twice.
        if (!(error instanceof Retryable && error.code === 410 && next)) throw error;
        next = '';
        continue;
      }
      yield withKind(kind, page.items);
      next = page.metadata?.continue ?? '';
      if (next === '') return;
    } while (!signal.aborted);
    throw new Retryable(`listing ${kind}: deadline exceeded`);
  }

  async events(kind: Kind, namespace: string, name: string, signal: AbortSignal): Promise<CoreEvent[]> {
    const query = { fieldSelector: `involvedObject.kind=${kind},involvedObject.name=${name}` };
    const response = await this.#send({ method: 'GET', path: coreEventsPath(namespace), query }, signal);
    return [...(response as List<CoreEvent>).items].sort((a, b) => lastSeen(a) - lastSeen(b)).slice(-20);
  }

  async apply<K extends Kind>(
    kind: K,
    object: Named<Kinds[K]>,
    live: Identity | undefined,
    signal: AbortSignal,
  ) {
    const { namespace, name } = object.metadata;
    const query = { fieldManager: FIELD_MANAGER, ...(live ? { force: 'true' } : {}) };
    const body = live ? withPreconditions(object, live) : object;
    const path = objectPath(kind, namespace, name);
    const request = { method: 'PATCH', path, query, body, contentType: APPLY } as const;
    return asLive(kind, await this.#guarded(live, request, signal));
  }

  async create<K extends Kind>(kind: K, object: Named<Kinds[K]>, signal: AbortSignal) {
    const path = collectionPath(kind, object.metadata.namespace);
    const query = { fieldManager: FIELD_MANAGER };
    return asLive(kind, await this.#send({ method: 'POST', path, query, body: object }, signal));
  }

  async applyStatus<T extends Mysql | MysqlDatabase | MysqlSource = Mysql>(
    live: Identity,
    status: NonNullable<T['status']>,
    signal: AbortSignal,
  ): Promise<T> {
    const body = withPreconditions(
      { apiVersion: API_VERSION, kind: live.kind, metadata: identified(live), status },
      live,
    );
    const path = `${objectPath(live.kind, live.namespace, live.name)}/status`;
    const query = { fieldManager: FIELD_MANAGER, force: 'true' };
    const request = { method: 'PATCH', path, query, body, contentType: APPLY } as const;
    return asLive(live.kind, await this.#guarded(live, request, signal)) as T;
  }

  patchMetadata(live: Identity, metadataPatch: MetadataPatch, signal: AbortSignal): Promise<void> {
    return this.#merge(live, metadataPatch, undefined, signal);
  }

  patchSpec(live: Identity, { spec, ...metadataPatch }: SpecPatch, signal: AbortSignal): Promise<void> {
    return this.#merge(live, metadataPatch, spec, signal);
  }

  setImage(
    pod: Identity,
    { container, image, ...metadataPatch }: ImagePatch,
    signal: AbortSignal,
  ): Promise<void> {
    return this.#merge(pod, metadataPatch, { containers: [{ name: container, image }] }, signal, STRATEGIC);
  }

  async #merge(
    live: Identity,
    metadataPatch: MetadataPatch,
    spec: object | undefined,
    signal: AbortSignal,
    contentType: string = MERGE,
  ): Promise<void> {
    const { kind, uid, resourceVersion } = live;
    const body = {
      apiVersion: apiVersionOf(kind),
      kind,
      metadata: { uid, resourceVersion, ...metadataPatch },
      ...(spec && { spec }),
    };
    const path = objectPath(live.kind, live.namespace, live.name);
    const query = { fieldManager: FIELD_MANAGER };
    await this.#guarded(live, { method: 'PATCH', path, query, body, contentType }, signal);
  }

  async delete(live: Identity, signal: AbortSignal, gracePeriodSeconds?: number): Promise<void> {
    const { uid, resourceVersion } = live;
    const body = {
      apiVersion: 'v1',
      kind: 'DeleteOptions',
      preconditions: { uid, resourceVersion },
      propagationPolicy: 'Background',
      ...(gracePeriodSeconds && { gracePeriodSeconds }),
    };
    try {
      await this.#send(
        { method: 'DELETE', path: objectPath(live.kind, live.namespace, live.name), body },
        signal,
      );
    } catch (error) {
      if (!(error instanceof Permanent && error.code === 404)) throw error;
    }
  }

  async announce(
    { regarding, type, reason, action, note }: EventToRecord,
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name, uid } = regarding.metadata;
    const body = {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { generateName: `${name}-`, namespace },
      // The API requires microseconds, as in "…04.788000Z".
      eventTime: this.#clock().toISOString().replace('Z', '000Z'),
      reportingController: FIELD_MANAGER,
      reportingInstance: this.#instance,
      type,
      reason,
      action,
      note: truncateNote(note),
      regarding: { apiVersion: API_VERSION, kind: KIND, namespace, name, uid },
    };
    await this.#send({ method: 'POST', path: eventsPath(namespace), body }, signal);
  }

  /**
   * Sends a write that is conditional on the uid of `live`. If that object is gone, the API server was
   * observed to respond 404, or 409 or 422 if a new object has the same name. All three become Retryable,
   * because the next reconcile reads the current state.
   */
  async #guarded(
    live: Identity | undefined,
    request: Parameters<Send>[0],
    signal: AbortSignal,
  ): Promise<unknown> {
    try {
      return await this.#send(request, signal);
    } catch (error) {
      if (live && error instanceof Permanent && isReplaced(error)) {
        throw new Retryable(error.message, { cause: error, ...(error.code ? { code: error.code } : {}) });
      }
      throw error;
    }
  }
}

const isReplaced = ({ code, message }: Permanent): boolean =>
  code === 404 || (code === 422 && message.includes('metadata.uid: '));

function truncateNote(note: string): string {
  if (Buffer.byteLength(note) <= MAX_EVENT_NOTE_BYTES) return note;
  // Leave three bytes for the ellipsis. A character that is cut in two decodes as U+FFFD, and is removed.
  const kept = Buffer.from(note)
    .subarray(0, MAX_EVENT_NOTE_BYTES - 3)
    .toString()
    .replace(/\uFFFD+$/, '');
  return `${kept}…`;
}

const selector = (labels: Readonly<Record<string, string>>): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');

/** Adds `kind` and `apiVersion` to the items of a list, which the API server returns without them. */
const withKind = <K extends Kind>(kind: K, items: readonly Kinds[K][]): Live<Kinds[K]>[] =>
  items.map((item) => asLive(kind, { ...item, apiVersion: apiVersionOf(kind), kind }));

/**
 * Checks that a response has the namespace, name, uid and resourceVersion on which all callers rely. It
 * throws a plain Error otherwise, because a real API server never omits them.
 */
function asLive<K extends Kind>(kind: K, response: unknown): Live<Kinds[K]> {
  const { namespace, name, uid, resourceVersion } = (response as KubernetesObject).metadata ?? {};
  if ((!namespace && kind !== 'Namespace') || !name || !uid || !resourceVersion) {
    throw new Error(`${kind} ${namespace}/${name} has no uid or resourceVersion: not a live object`);
  }
  return response as Live<Kinds[K]>;
}

const identified = ({ namespace, name }: Identity) => ({ namespace, name });

const withPreconditions = <T extends KubernetesObject>(object: T, { uid, resourceVersion }: Identity): T => ({
  ...object,
  metadata: { ...object.metadata, uid, resourceVersion },
});

const lastSeen = (event: CoreEvent): number =>
  Date.parse(
    event.series?.lastObservedTime ??
      event.lastTimestamp ??
      event.eventTime ??
      event.metadata.creationTimestamp ??
      '',
  ) || 0;

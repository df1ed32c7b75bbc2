/**
 * Implements watches. A client first gets the existing objects or the changes since a resource version, and
 * then every new change.
 */
import type { Api } from './api-verbs.ts';
import { toRequestedVersion } from './event-conversion.ts';
import { toManagedFields } from './field-managers.ts';
import { type JsonObject, metadataOf } from './json-helpers.ts';
import { apiVersionOf, type Kind, resourceKey } from './kinds.ts';
import { labelSelector, type Selector } from './selectors.ts';
import { StatusError } from './status-error.ts';
import type { Change } from './store.ts';

export interface WatchQuery {
  readonly namespace: string | undefined;
  readonly matches: Selector;
  /**
   * The watch reports the changes after this resource version. If it is empty or `0`, the watch starts with
   * the existing objects.
   */
  readonly resourceVersion: string;
  /**
   * If true, the watch starts with the existing objects and marks their end with a bookmark
   * (sendInitialEvents).
   */
  readonly initialEvents: boolean;
}

export interface SeenChange {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: JsonObject;
}

export type WatchEvent = SeenChange | { readonly type: 'BOOKMARK'; readonly object: JsonObject };

/**
 * Calls `listener` for the initial events that the query requests, and then for every new change until the
 * returned function is called. Throws Expired, before any event, if the resource version has been compacted.
 */
export function watch(
  api: Api,
  kind: Kind,
  query: WatchQuery,
  listener: (event: WatchEvent) => void,
): () => void {
  const { namespace, matches, resourceVersion } = query;
  const emit = (change: Change): void => {
    const event = seenAs(change, kind, namespace, matches);
    if (event) listener(event);
  };
  if (query.initialEvents || resourceVersion === '' || resourceVersion === '0') {
    for (const object of api.list(kind, namespace).filter(matches)) listener({ type: 'ADDED', object });
    if (query.initialEvents)
      listener(bookmark(api, kind, { annotations: { 'k8s.io/initial-events-end': 'true' } }));
  } else {
    for (const change of api.store.since(versionOf(resourceVersion))) emit(change);
  }
  return api.onChange(emit);
}

function versionOf(text: string): number {
  const version = Number(text);
  if (Number.isSafeInteger(version) && version >= 0) return version;
  // A real API server was observed to respond to an invalid version with 500.
  throw new StatusError('Unknown', `resourceVersion: Invalid value: ${JSON.stringify(text)}: invalid syntax`);
}

/** Returns a BOOKMARK event, which gives the watcher a current resource version to resume from. */
export const bookmark = (api: Api, kind: Kind, metadata: JsonObject = {}): WatchEvent => ({
  type: 'BOOKMARK',
  object: {
    kind: kind.kind,
    apiVersion: apiVersionOf(kind),
    metadata: { resourceVersion: `${api.store.version}`, creationTimestamp: null, ...metadata },
  },
});

/**
 * Calls `listener` for every new change of the kind, until the returned function is called. The objects have
 * their managedFields. `labels` is a label selector.
 */
export function follow(
  api: Api,
  kind: Kind,
  labels: string | undefined,
  listener: (change: SeenChange) => void,
): () => void {
  const matches = labelSelector(labels);
  return api.onChange((change) => {
    const seen = seenAs(change, kind, undefined, matches);
    if (!seen) return;
    const metadata = {
      ...metadataOf(seen.object),
      managedFields: toManagedFields(change.stored.managers),
    };
    listener({ type: seen.type, object: { ...seen.object, metadata } });
  });
}

/**
 * Converts a change to the event that a watcher gets, or to undefined if it gets none. An object that starts
 * to match the selector is ADDED, and one that stops matching is DELETED.
 */
function seenAs(
  { type, stored, before }: Change,
  kind: Kind,
  namespace: string | undefined,
  matches: Selector,
): SeenChange | undefined {
  if (stored.resource !== resourceKey(kind)) return undefined;
  if (namespace !== undefined && stored.namespace !== namespace) return undefined;
  const object = toRequestedVersion(kind, stored.object);
  const matched = before !== undefined && matches(toRequestedVersion(kind, before));
  const match = type !== 'DELETED' && matches(object);
  if (match) return { type: matched ? 'MODIFIED' : 'ADDED', object };
  return matched ? { type: 'DELETED', object } : undefined;
}

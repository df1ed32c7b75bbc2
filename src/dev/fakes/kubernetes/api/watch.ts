/** Watches: a client gets the objects that exist or the changes since a version, and then every new change. */
import type { Api } from './api.ts';
import { presented } from './event-forms.ts';
import { type JsonObject, metadataOf } from './json.ts';
import { apiVersionOf, type Kind, resourceKey } from './kinds.ts';
import { toManagedFields } from './managers.ts';
import { labelSelector, type Selector } from './selectors.ts';
import { StatusError } from './status-error.ts';
import type { Change } from './store.ts';

export interface WatchQuery {
  readonly namespace: string | undefined;
  readonly matches: Selector;
  /** The watch tells changes after this version. Empty or `0`: it begins with the objects that exist. */
  readonly resourceVersion: string;
  /** Begins with the objects that exist, and marks their end with a bookmark. */
  readonly initialEvents: boolean;
}

export interface SeenChange {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED';
  readonly object: JsonObject;
}

export type WatchEvent = SeenChange | { readonly type: 'BOOKMARK'; readonly object: JsonObject };

/**
 * Calls `listener` for the events that the query asks for, and then for every new one until the returned function is called. Throws
 * Expired, before any call, when the history does not go back to the version.
 */
export function watch(
  api: Api,
  kind: Kind,
  query: WatchQuery,
  listener: (event: WatchEvent) => void,
): () => void {
  const { namespace, matches, resourceVersion } = query;
  const tell = (change: Change): void => {
    const event = seenAs(change, kind, namespace, matches);
    if (event) listener(event);
  };
  if (query.initialEvents || resourceVersion === '' || resourceVersion === '0') {
    for (const object of api.list(kind, namespace).filter(matches)) listener({ type: 'ADDED', object });
    if (query.initialEvents)
      listener(bookmark(api, kind, { annotations: { 'k8s.io/initial-events-end': 'true' } }));
  } else {
    for (const change of api.store.since(versionOf(resourceVersion))) tell(change);
  }
  return api.onChange(tell);
}

function versionOf(text: string): number {
  const version = Number(text);
  if (Number.isSafeInteger(version) && version >= 0) return version;
  // measured: an invalid version is answered with 500
  throw new StatusError('Unknown', `resourceVersion: Invalid value: ${JSON.stringify(text)}: invalid syntax`);
}

/** Tells the watcher a version from which it can resume, without a change. */
export const bookmark = (api: Api, kind: Kind, metadata: JsonObject = {}): WatchEvent => ({
  type: 'BOOKMARK',
  object: {
    kind: kind.kind,
    apiVersion: apiVersionOf(kind),
    metadata: { resourceVersion: `${api.store.version}`, creationTimestamp: null, ...metadata },
  },
});

/**
 * Calls `listener` for every new change of the kind, until the returned function is called. The objects have their managedFields. `labels`
 * is a label selector.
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
 * A change as a watcher sees it: an object that begins to match the selector is ADDED, an object that no longer matches is DELETED.
 * Undefined: the watcher does not see the change.
 */
function seenAs(
  { type, stored, before }: Change,
  kind: Kind,
  namespace: string | undefined,
  matches: Selector,
): SeenChange | undefined {
  if (stored.resource !== resourceKey(kind)) return undefined;
  if (namespace !== undefined && stored.namespace !== namespace) return undefined;
  const object = presented(kind, stored.object);
  const matched = before !== undefined && matches(presented(kind, before));
  const match = type !== 'DELETED' && matches(object);
  if (match) return { type: matched ? 'MODIFIED' : 'ADDED', object };
  return matched ? { type: 'DELETED', object } : undefined;
}

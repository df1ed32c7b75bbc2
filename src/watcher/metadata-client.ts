/** Lists and watches the metadata of objects in all namespaces. */

import { Permanent, Retryable } from '../errors.ts';
import type { Credentials } from '../kubernetes/credentials.ts';
import { type Send, sender } from '../kubernetes/request.ts';
import { collectionPath } from '../kubernetes/resource-paths.ts';
import { labelSelectorOf, type WatchedResource } from '../runtime/event/watched-resources.ts';
import { anySignal } from '../util/any-signal.ts';
import type { Context } from './context.ts';
import { openWatch } from './open-watch.ts';

export interface Metadata {
  readonly namespace: string;
  readonly name: string;
  readonly resourceVersion: string;
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: { readonly metadata: Metadata };
}

interface Page {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  /** The API server sends null for an empty list of metadata. */
  readonly items: readonly { readonly metadata: Metadata }[] | null;
}

const acceptOnly = (kind: string): string => `application/json;as=${kind};g=meta.k8s.io;v=v1`;

/** Compares two resource versions of one kind, which are decimal numbers of any length. */
export const isNewer = (version: string, than: string): boolean =>
  version.length === than.length ? version > than : version.length > than.length;

export class MetadataClient {
  readonly #credentials: Credentials;
  readonly #send: Send;
  readonly #context: Context;

  constructor(credentials: Credentials, context: Context) {
    this.#credentials = credentials;
    this.#send = sender(credentials);
    this.#context = context;
  }

  /** Returns the kind's current resource version. A selector would make the server search for a match. */
  async currentVersion(resource: WatchedResource): Promise<string> {
    return (await this.#page(resource, { limit: '1' })).metadata.resourceVersion;
  }

  async *list(resource: WatchedResource): AsyncIterable<Metadata> {
    const query = { labelSelector: labelSelectorOf(resource), limit: `${this.#context.limits.pageSize}` };
    let token = '';
    do {
      const page = await this.#page(resource, { ...query, continue: token });
      for (const { metadata } of page.items ?? []) yield metadata;
      token = page.metadata.continue ?? '';
    } while (token);
  }

  /**
   * Opens a watch for the changes after a version. Its events end when the server ends the watch. Reading
   * them throws if the connection breaks or stays silent, and with code 410 if the version has expired.
   */
  watch(resource: WatchedResource, resourceVersion: string): Promise<AsyncIterable<WatchEvent>> {
    const { watchSeconds, watchDeadlineMs } = this.#context.limits;
    const path = collectionPath(resource.kind);
    const query = {
      resourceVersion,
      labelSelector: labelSelectorOf(resource),
      allowWatchBookmarks: 'true',
      timeoutSeconds: `${watchSeconds}`,
    };
    const request = { path, query, accept: acceptOnly('PartialObjectMetadata') };
    return openWatch(request, this.#credentials, this.#deadline(watchDeadlineMs));
  }

  async #page({ kind }: WatchedResource, query: Readonly<Record<string, string>>): Promise<Page> {
    const accept = acceptOnly('PartialObjectMetadataList');
    const deadline = this.#deadline(this.#context.limits.listTimeoutMs);
    return (await this.#send({ method: 'GET', path: collectionPath(kind), query, accept }, deadline)) as Page;
  }

  #deadline(ms: number): AbortSignal {
    return anySignal([this.#context.signal, AbortSignal.timeout(ms)]);
  }
}

/** Returns the HTTP status of a failed list or watch, if the API server has sent one. */
export const statusOf = (error: unknown): number | undefined =>
  error instanceof Retryable || error instanceof Permanent ? error.code : undefined;

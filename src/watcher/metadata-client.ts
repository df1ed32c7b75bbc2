/**
 * Lists and watches the metadata of objects in all namespaces. docs/design/watcher.md explains why it does
 * not use the official client's Watch.
 */
import type { IncomingMessage } from 'node:http';
import { Permanent, Retryable } from '../errors.ts';
import type { Credentials } from '../kubernetes/credentials.ts';
import { openStream, type Send, sender, toFailure } from '../kubernetes/request.ts';
import { collectionPath } from '../kubernetes/resource-paths.ts';
import { labelSelectorOf, type WatchedResource } from '../runtime/event/watched-resources.ts';
import type { Context } from './context.ts';

export interface Metadata {
  readonly namespace: string;
  readonly name: string;
  readonly resourceVersion: string;
}

export interface WatchEvent {
  readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK';
  readonly object: { readonly metadata: Metadata };
}

interface WatchError {
  readonly type: 'ERROR';
  readonly object: { readonly code: number };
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
  async watch(resource: WatchedResource, resourceVersion: string): Promise<AsyncIterable<WatchEvent>> {
    const { watchSeconds, watchDeadlineMs } = this.#context.limits;
    const path = collectionPath(resource.kind);
    const query = {
      watch: 'true',
      resourceVersion,
      labelSelector: labelSelectorOf(resource),
      allowWatchBookmarks: 'true',
      timeoutSeconds: `${watchSeconds}`,
    };
    const request = { method: 'GET', path, query, accept: acceptOnly('PartialObjectMetadata') } as const;
    const deadline = this.#deadline(watchDeadlineMs);
    return eventsOf(linesOf(await openStream(request, this.#credentials, deadline), deadline), path);
  }

  async #page({ kind }: WatchedResource, query: Readonly<Record<string, string>>): Promise<Page> {
    const accept = acceptOnly('PartialObjectMetadataList');
    const deadline = this.#deadline(this.#context.limits.listTimeoutMs);
    return (await this.#send({ method: 'GET', path: collectionPath(kind), query, accept }, deadline)) as Page;
  }

  #deadline(ms: number): AbortSignal {
    return AbortSignal.any([this.#context.signal, AbortSignal.timeout(ms)]);
  }
}

async function* linesOf(response: IncomingMessage, deadline: AbortSignal): AsyncIterable<string> {
  let partialLine = '';
  try {
    for await (const chunk of response.setEncoding('utf8')) {
      const lines = (partialLine + chunk).split('\n');
      partialLine = lines.pop() ?? '';
      yield* lines;
    }
  } catch (cause) {
    throw new Retryable(`the connection to the API server ${deadline.aborted ? 'went silent' : 'broke'}`, {
      cause,
    });
  }
}

async function* eventsOf(lines: AsyncIterable<string>, path: string): AsyncIterable<WatchEvent> {
  for await (const line of lines) {
    const event: WatchEvent | WatchError = JSON.parse(line);
    if (event.type === 'ERROR')
      throw toFailure(`watch ${path}`, event.object.code, JSON.stringify(event.object));
    yield event;
  }
}

/** Returns the HTTP status of a failed list or watch, if the API server has sent one. */
export const statusOf = (error: unknown): number | undefined =>
  error instanceof Retryable || error instanceof Permanent ? error.code : undefined;

/**
 * Builds the HTTP request that Knative's ApiServerSource adapter sends for a changed object. The headers
 * match the captures in test/support/fixtures/adapter.
 */
import {
  type EventOrigin,
  type EventRequest,
  referenceEvent,
  type Verb,
} from '../../../runtime/event/reference-event.ts';
import { apiVersionOf, type JsonObject, type Kind, sorted, textAt } from '../kubernetes/index.ts';

export interface AdapterEvent {
  readonly kind: Kind;
  readonly verb: Verb;
  /** The changed object as the API server returns it, including managedFields. */
  readonly object: JsonObject;
}

export interface EventContext extends EventOrigin {
  readonly mode: 'Reference' | 'Resource';
  /** Namespace of the ApiServerSource itself. */
  readonly namespace: string;
}

export type AdapterRequest = EventRequest;

export function requestFor(
  { kind, verb, object }: AdapterEvent,
  { mode, namespace, ...origin }: EventContext,
): AdapterRequest {
  const reference = referenceEvent(
    {
      verb,
      apiVersion: apiVersionOf(kind),
      kind: kind.kind,
      plural: kind.plural,
      namespace: textAt(object, 'metadata', 'namespace') ?? '',
      name: textAt(object, 'metadata', 'name') ?? '',
    },
    origin,
  );
  const body = mode === 'Resource' ? JSON.stringify(sorted(object)) : reference.body;
  return {
    headers: {
      'User-Agent': 'Go-http-client/1.1',
      'Content-Length': `${Buffer.byteLength(body)}`,
      ...reference.headers,
      ...(mode === 'Resource' && { 'Ce-Type': `dev.knative.apiserver.resource.${verb}` }),
      'Kn-Namespace': namespace,
      'Accept-Encoding': 'gzip',
    },
    body,
  };
}

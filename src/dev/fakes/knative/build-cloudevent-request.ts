/**
 * Builds the HTTP request that Knative's ApiServerSource adapter sends for a changed object. The headers
 * match the captures in test/support/fixtures/adapter.
 */
import { apiVersionOf, type JsonObject, type Kind, sorted, textAt } from '../kubernetes/index.ts';

export type Verb = 'add' | 'update' | 'delete';

export interface AdapterEvent {
  readonly kind: Kind;
  readonly verb: Verb;
  /** The changed object as the API server returns it, including managedFields. */
  readonly object: JsonObject;
}

export interface EventContext {
  readonly mode: 'Reference' | 'Resource';
  /** The API server's address. */
  readonly source: string;
  /** Namespace of the ApiServerSource itself. */
  readonly namespace: string;
  readonly id: string;
  readonly time: Date;
}

export interface AdapterRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export function requestFor(
  { kind, verb, object }: AdapterEvent,
  { mode, source, namespace, id, time }: EventContext,
): AdapterRequest {
  const name = textAt(object, 'metadata', 'name') ?? '';
  const objectNamespace = textAt(object, 'metadata', 'namespace') ?? '';
  const apiVersion = apiVersionOf(kind);
  const body = JSON.stringify(
    mode === 'Resource' ? sorted(object) : { kind: kind.kind, namespace: objectNamespace, name, apiVersion },
  );
  return {
    headers: {
      'User-Agent': 'Go-http-client/1.1',
      'Content-Length': `${Buffer.byteLength(body)}`,
      'Ce-Apiversion': apiVersion,
      'Ce-Id': id,
      'Ce-Kind': kind.kind,
      'Ce-Name': name,
      'Ce-Namespace': objectNamespace,
      'Ce-Source': source,
      'Ce-Specversion': '1.0',
      'Ce-Subject': `/apis/${apiVersion}/namespaces/${objectNamespace}/${kind.plural}/${name}`,
      'Ce-Time': time.toISOString().replace('Z', '000000Z'),
      'Ce-Type': `dev.knative.apiserver.${mode === 'Resource' ? 'resource' : 'ref'}.${verb}`,
      'Content-Type': 'application/json',
      'Kn-Namespace': namespace,
      'Accept-Encoding': 'gzip',
    },
    body,
  };
}

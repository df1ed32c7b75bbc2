/**
 * Builds the CloudEvent with which Knative's ApiServerSource reports a changed object in Reference mode. It
 * matches the captures in test/support/fixtures/adapter.
 */

export const VERBS = { ADDED: 'add', MODIFIED: 'update', DELETED: 'delete' } as const;
export type Verb = (typeof VERBS)[keyof typeof VERBS];

interface ChangedObject {
  readonly verb: Verb;
  readonly apiVersion: string;
  readonly kind: string;
  readonly plural: string;
  readonly namespace: string;
  readonly name: string;
}

export interface EventOrigin {
  /** The API server's address. */
  readonly source: string;
  readonly id: string;
  readonly time: Date;
}

export interface EventRequest {
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

export const referenceEvent = (
  { verb, apiVersion, kind, plural, namespace, name }: ChangedObject,
  { source, id, time }: EventOrigin,
): EventRequest => ({
  headers: {
    'Ce-Apiversion': apiVersion,
    'Ce-Id': id,
    'Ce-Kind': kind,
    'Ce-Name': name,
    'Ce-Namespace': namespace,
    'Ce-Source': source,
    'Ce-Specversion': '1.0',
    'Ce-Subject': `/apis/${apiVersion}/namespaces/${namespace}/${plural}/${name}`,
    'Ce-Time': time.toISOString().replace('Z', '000000Z'),
    'Ce-Type': `dev.knative.apiserver.ref.${verb}`,
    'Content-Type': 'application/json',
  },
  body: JSON.stringify({ kind, namespace, name, apiVersion }),
});

/** Finds the URL of a sink as Knative does (knative.dev/pkg, resolver/addressable_resolver.go). */
import { LABEL } from '../../api/object-names-labels-and-ports.ts';
import type { MysqlSource, MysqlSourceSpec, SinkAddress } from '../../api/source.ts';
import { Permanent } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';

interface Address {
  readonly name?: string;
  readonly url?: string;
  readonly CACerts?: string;
}

interface Addressable {
  readonly status?: { readonly address?: Address; readonly addresses?: readonly Address[] };
}

/** The destination has no usable address. The message names its field. */
export class NoSink extends Error {}

export interface Sinks {
  readonly sink: SinkAddress;
  readonly deadLetterSink?: SinkAddress;
}

export interface SinkLookup {
  readonly cluster: Cluster;
  readonly clusterDomain: string | undefined;
  readonly signal: AbortSignal;
}

/** Returns the addresses of the sink and the dead-letter sink. Throws NoSink or Retryable. */
export async function resolveSinks({ metadata, spec }: MysqlSource, lookup: SinkLookup): Promise<Sinks> {
  const sink = await resolve('spec.sink', spec.sink, metadata.namespace, lookup);
  const other = spec.delivery?.deadLetterSink;
  if (!other) return { sink };
  return {
    sink,
    deadLetterSink: await resolve('spec.delivery.deadLetterSink', other, metadata.namespace, lookup),
  };
}

async function resolve(
  field: string,
  { ref, uri = '', CACerts, headersFrom }: MysqlSourceSpec['sink'],
  namespace: string,
  lookup: SinkLookup,
): Promise<SinkAddress> {
  const address = ref && (await addressOf(`${field}.ref`, ref, namespace, lookup, Boolean(CACerts)));
  const url = URL.parse(uri, address?.url);
  if (!url || !/^https?:$/.test(url.protocol))
    throw new NoSink(`${field} has no valid URL that begins with http:// or https://.`);
  // Reject credentials in the URL, because the URL is shown in the MysqlSource's status.
  if (url.username || url.password) throw new NoSink(`${field}.uri must not have a user name or a password.`);
  const authorities = CACerts || address?.CACerts;
  if (headersFrom) await assertOffered(`${field}.headersFrom`, namespace, headersFrom.name, lookup);
  return {
    url: url.href,
    ...(authorities && { authorities }),
    ...(headersFrom && { headersFrom: headersFrom.name }),
  };
}

/**
 * Throws NoSink unless the Secret has the label that allows its use as sink headers. Without this check,
 * anyone who may create a MysqlSource could have any Secret of the namespace sent to their own URL.
 */
async function assertOffered(
  field: string,
  namespace: string,
  name: string,
  { cluster, signal }: SinkLookup,
): Promise<void> {
  const secret = await cluster.getMetadata('Secret', namespace, name, signal);
  if (secret?.labels?.[LABEL.sinkHeaders] !== 'true')
    throw new NoSink(
      `${field} names the Secret ${name}, which does not exist or is not marked for sinks. To mark it, run: kubectl label -n ${namespace} secret ${name} ${LABEL.sinkHeaders}=true`,
    );
}

async function addressOf(
  field: string,
  ref: NonNullable<MysqlSourceSpec['sink']['ref']>,
  namespace: string,
  { cluster, clusterDomain = 'cluster.local', signal }: SinkLookup,
  hasAuthorities: boolean,
): Promise<{ readonly url: string; readonly CACerts?: string }> {
  if (ref.namespace && ref.namespace !== namespace)
    throw new NoSink(`${field} must be in the namespace ${namespace}. Use uri for a sink elsewhere.`);
  const named = `${field} names the ${ref.kind} ${ref.name} of ${ref.apiVersion}`;
  const found = await cluster.getReferenced({ ...ref, namespace }, signal).catch((error: unknown) => {
    if (!(error instanceof Permanent)) throw error;
    throw new NoSink(
      `${named}, which the operator may not read. Use uri instead, or install Knative Eventing.`,
    );
  });
  if (!found) throw new NoSink(`${named}, which does not exist.`);
  if (ref.apiVersion === 'v1' && ref.kind === 'Service')
    return { url: `${hasAuthorities ? 'https' : 'http'}://${ref.name}.${namespace}.svc.${clusterDomain}` };
  return listedAddress(found as Addressable, ref.address, named);
}

function listedAddress(
  { status }: Addressable,
  name: string | undefined,
  named: string,
): Address & { url: string } {
  const listed = Array.isArray(status?.addresses) ? status.addresses : [];
  // Prefer the first of `addresses`, as Knative does. A Broker that offers both schemes lists its https URL
  // first there, and keeps its http URL in `address`.
  const chosen = name ? listed.find((one) => one?.name === name) : (listed[0] ?? status?.address);
  if (name && !chosen)
    throw new NoSink(`${named}, whose status.addresses has no entry with the name ${name}.`);
  const { url, CACerts } = chosen ?? {};
  if (typeof url !== 'string') throw new NoSink(`${named}, which has no status.address.url yet.`);
  return { url, ...(typeof CACerts === 'string' && { CACerts }) };
}

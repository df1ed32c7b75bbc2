/**
 * Builds the Secret `<name>-certificate`, with the TLS certificate of all members and its CA. The operator
 * either issues the certificate, or validates and copies the one in spec.tlsSecret. Thus no member starts
 * with a certificate that its server rejects, and the operator knows every certificate that a member may
 * present (docs/adr/0024).
 */

import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Live, Named } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { certificateName, ownedLabels } from '../../api/object-names-labels-and-ports.ts';
import {
  certificateIn,
  EARLIER_CERTIFICATES_KEY,
  knownCertificates,
  PAIR_KEY,
  textIn,
} from '../../api/secret-keys-and-values.ts';
import { identityOf } from '../../kubernetes/client-interface.ts';
import { certificateNamesOf, hasNames } from './certificate-names.ts';
import { livesAsLongAsData, withCreationMetadata, withOwnerUnlessRetained } from './credentials-secret.ts';
import type { ObjectChange } from './diff-live-and-desired-object.ts';
import {
  type IssueRequest,
  matchesPrivateKey,
  type TlsKeyPair,
  tlsKeyPairIn,
} from './validate-tls-key-pair.ts';

const DAY_MS = 86_400_000;
/**
 * How long before expiry the operator renews a certificate that it has issued. The hourly resync ensures a
 * reconcile within that time.
 */
const RENEW_BEFORE_MS = 30 * DAY_MS;
/**
 * The minimum remaining validity with which the operator's CA signs another certificate. Otherwise the CA is
 * replaced, because no certificate may outlive its CA.
 */
const CA_RENEW_BEFORE_MS = 120 * DAY_MS;

/**
 * The entry for the CA's private key, which only the operator's Secret has. It is empty if the user supplied
 * the certificate.
 */
const AUTHORITY_KEY = 'ca.key';
const MAX_EARLIER_CERTIFICATES = 5;

/**
 * The update that the certificate Secret needs: `take` the user's certificate, or `issue` a new one.
 * Undefined if the current one can stay.
 */
export type CertificateUpdate = { readonly take: TlsKeyPair } | { readonly issue: IssueRequest } | undefined;

/**
 * Decides whether the members need a new certificate. `given` is the Secret that spec.tlsSecret names. While
 * that Secret is unusable, the current certificate stays for as long as it is valid.
 */
export function neededCertificateUpdate(
  mysql: Mysql,
  live: Secret | undefined,
  given: Secret | undefined,
  now: Date,
  clusterDomain?: string,
): CertificateUpdate {
  const wanted = given && tlsKeyPairIn(given, now);
  if (typeof wanted === 'object') return holds(live, wanted) ? undefined : { take: wanted };
  const lasts = (pem: string, milliseconds: number) =>
    (certificateIn(pem)?.validToDate.getTime() ?? 0) - now.getTime() > milliseconds;
  const authority = { certificate: textIn(live, PAIR_KEY.authority), key: textIn(live, AUTHORITY_KEY) };
  const isOwn = authority.key !== '';
  const names = certificateNamesOf(mysql, clusterDomain);
  if (live && typeof tlsKeyPairIn(live, now) === 'object') {
    const pem = textIn(live, PAIR_KEY.certificate);
    const mayStay = isOwn
      ? lasts(pem, RENEW_BEFORE_MS) && hasNames(certificateIn(pem), mysql, names)
      : mysql.spec.tlsSecret;
    if (mayStay) return undefined;
  }
  // Reuse the CA even if the server certificate is lost, because clients trust that CA.
  const canSign =
    matchesPrivateKey(certificateIn(authority.certificate), authority.key) &&
    lasts(authority.certificate, CA_RENEW_BEFORE_MS);
  const { name } = mysql.metadata;
  return {
    issue: {
      name,
      ...names,
      authority: canSign ? authority : undefined,
      now,
      ...(mysql.spec.pooler && { needsRsa: true }),
    },
  };
}

const holds = (live: Secret | undefined, { certificate, key, authority }: TlsKeyPair): boolean =>
  textIn(live, PAIR_KEY.certificate) === certificate &&
  textIn(live, PAIR_KEY.key) === key &&
  textIn(live, PAIR_KEY.authority) === authority;

/**
 * Returns the write that the certificate Secret needs, if any. A missing Secret is created rather than
 * applied, because an apply would overwrite one that another reconcile had just created.
 */
export function tlsChange(
  mysql: Mysql,
  live: Live<Secret> | undefined,
  pair: TlsKeyPair | undefined,
): ObjectChange<'Secret'> | undefined {
  const kind = 'Secret';
  if (!live)
    return (
      pair && {
        do: 'create',
        kind,
        object: withCreationMetadata(mysql, secretWith(mysql, pair, [])),
        live: undefined,
      }
    );
  if (!pair && livesAsLongAsData(mysql, live)) return undefined;
  const object = pair
    ? secretWith(mysql, pair, knownCertificates(live).slice(0, MAX_EARLIER_CERTIFICATES))
    : { ...secretOf(mysql), data: live.data ?? {} };
  return { do: 'apply', kind, object: withOwnerUnlessRetained(mysql, object), live: identityOf(kind, live) };
}

const secretOf = ({ metadata: { name, namespace } }: Mysql): Named<Secret> => ({
  apiVersion: 'v1',
  kind: 'Secret',
  type: 'kubernetes.io/tls',
  metadata: { name: certificateName(name), namespace, labels: ownedLabels(name) },
});

function secretWith(mysql: Mysql, pair: TlsKeyPair, earlier: readonly string[]): Named<Secret> {
  const values = {
    [PAIR_KEY.certificate]: pair.certificate,
    [PAIR_KEY.key]: pair.key,
    [PAIR_KEY.authority]: pair.authority,
    // Write an empty value rather than omit the key, because an apply cannot remove a key that the create has
    // set.
    [AUTHORITY_KEY]: pair.authorityKey ?? '',
    [EARLIER_CERTIFICATES_KEY]: earlier.join('\n'),
  };
  const data = Object.entries(values).map(([key, text]) => [key, Buffer.from(text).toString('base64')]);
  return { ...secretOf(mysql), data: Object.fromEntries(data) };
}

/**
 * Reads and validates a TLS certificate with its private key and CA, all in PEM format. The keys of the
 * Secret are the same as cert-manager's.
 */

import { createPrivateKey, hash, type X509Certificate } from 'node:crypto';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { certificateIn, PAIR_KEY, textIn } from '../../api/secret-keys-and-values.ts';
import { timestamp } from '../../api/timestamp.ts';

export interface TlsKeyPair {
  readonly certificate: string;
  readonly key: string;
  /** The certificate of the CA. */
  readonly authority: string;
  /** The CA's private key, or undefined if the user supplied the certificate. */
  readonly authorityKey?: string | undefined;
}

/** The parameters for issuing a server certificate. */
export interface IssueRequest {
  /** A name that identifies the certificate to people who inspect it. */
  readonly name: string;
  /** The DNS names for which the certificate is valid. */
  readonly hosts: readonly string[];
  /** The IP addresses for which the certificate is valid. */
  readonly addresses?: readonly string[];
  /** The CA that signs the certificate, or undefined to create a new CA. */
  readonly authority: { readonly certificate: string; readonly key: string } | undefined;
  readonly now: Date;
  /**
   * Requests an RSA key.
   *
   * Legacy (pods of ab5f151): A Mysql with a pooler gets an RSA certificate, because clients without TLS
   * encrypt their password with its key in that release's pooler, which also runs after a rollback.
   */
  readonly needsRsa?: true;
}
export type IssueCertificate = (request: IssueRequest) => Promise<TlsKeyPair>;

/**
 * Returns the certificate, key and CA in a Secret. If a server could not use them, returns the reason as a
 * phrase to follow the Secret's name, such as "has no tls.key".
 */
export function tlsKeyPairIn(secret: Secret, now: Date): TlsKeyPair | string {
  const missing = Object.values(PAIR_KEY).find((key) => textIn(secret, key).trim() === '');
  if (missing) return `has no ${missing}`;
  const key = textIn(secret, PAIR_KEY.key);
  const chain = certificatesIn(textIn(secret, PAIR_KEY.certificate));
  const authorities = certificatesIn(textIn(secret, PAIR_KEY.authority));
  const [own, ...intermediates] = chain;
  if (!own) return 'has a tls.crt that is no certificate';
  if (!matchesPrivateKey(own, key)) return 'has a tls.key that does not belong to its tls.crt';
  if (own.validToDate <= now) return `has a tls.crt that has expired on ${timestamp(own.validToDate)}`;
  const root = rootOf(own, [...intermediates, ...authorities]);
  if (!authorities.some(({ fingerprint256 }) => fingerprint256 === root?.fingerprint256))
    return 'has a ca.crt without the root CA of its tls.crt';
  return {
    certificate: pemOf(chain),
    key,
    // Add the intermediate CAs, because mysqld looks for them only in the CA file, and rejects a certificate
    // that it cannot chain to a root.
    authority: pemOf([...authorities, ...intermediates]),
  };
}

/**
 * Caches of successful key and signature checks, which every reconcile repeats. An entry lasts as long as
 * `certificateIn` caches its certificate.
 */
const keyDigests = new WeakMap<X509Certificate, string>();
const signerFingerprints = new WeakMap<X509Certificate, string>();

export function matchesPrivateKey(certificate: X509Certificate | undefined, key: string): boolean {
  if (!certificate) return false;
  const keyDigest = hash('sha256', key);
  if (keyDigests.get(certificate) === keyDigest) return true;
  try {
    const isItsKey = certificate.checkPrivateKey(createPrivateKey(key));
    if (isItsKey) keyDigests.set(certificate, keyDigest);
    return isItsKey;
  } catch {
    return false;
  }
}

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  if (signerFingerprints.get(certificate) === issuer.fingerprint256) return true;
  const isSigned = certificate.checkIssued(issuer) && certificate.verify(issuer.publicKey);
  if (isSigned) signerFingerprints.set(certificate, issuer.fingerprint256);
  return isSigned;
}

function rootOf(
  certificate: X509Certificate,
  others: readonly X509Certificate[],
): X509Certificate | undefined {
  const issuer = others.find((one) => isSignedBy(certificate, one));
  if (!issuer || issuer.checkIssued(issuer)) return issuer;
  // Each step removes one certificate from the candidates, so that a cyclic chain cannot recurse forever.
  return rootOf(
    issuer,
    others.filter((one) => one !== issuer),
  );
}

const certificatesIn = (pem: string): readonly X509Certificate[] =>
  (pem.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap(
    (one) => certificateIn(one) ?? [],
  );

const pemOf = (certificates: readonly X509Certificate[]): string => certificates.map(String).join('');

/** A certificate with its key and its CA, all as PEM, and how they lie in a Secret: cert-manager uses the same names. */

import { createPrivateKey, hash, type X509Certificate } from 'node:crypto';
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import { certificateIn, PAIR_KEY, textIn } from '../../api/secrets.ts';
import { timestamp } from '../../api/timestamp.ts';

export interface Pair {
  readonly certificate: string;
  readonly key: string;
  /** The certificate of the CA. */
  readonly authority: string;
  /** The key of the CA. Undefined when somebody else has it. */
  readonly authorityKey?: string | undefined;
}

/** What is asked of who makes certificates. */
export interface IssueRequest {
  /** For people who look at the certificate. */
  readonly name: string;
  /** The DNS names that it is good for. */
  readonly hosts: readonly string[];
  /** The same for IP addresses. */
  readonly addresses?: readonly string[];
  /** The CA that signs it. Undefined: a new one. */
  readonly authority: { readonly certificate: string; readonly key: string } | undefined;
  readonly now: Date;
  /** For the pooler of an earlier release, as after a rollback: its clients without TLS encrypt their password with this key. */
  readonly needsRsa?: true;
}
export type Issue = (request: IssueRequest) => Promise<Pair>;

/** The pair in a Secret; or, in words that follow the Secret's name, what keeps a server from using it. */
export function pairIn(secret: Secret, now: Date): Pair | string {
  const missing = Object.values(PAIR_KEY).find((key) => textIn(secret, key).trim() === '');
  if (missing) return `has no ${missing}`;
  const key = textIn(secret, PAIR_KEY.key);
  const chain = certificatesIn(textIn(secret, PAIR_KEY.certificate));
  const authorities = certificatesIn(textIn(secret, PAIR_KEY.authority));
  const [own, ...between] = chain;
  if (!own) return 'has a tls.crt that is no certificate';
  if (!fits(own, key)) return 'has a tls.key that does not belong to its tls.crt';
  if (own.validToDate <= now) return `has a tls.crt that has expired on ${timestamp(own.validToDate)}`;
  const root = rootOf(own, [...between, ...authorities]);
  if (!authorities.some(({ fingerprint256 }) => fingerprint256 === root?.fingerprint256))
    return 'has a ca.crt without the root CA of its tls.crt';
  return {
    certificate: pemOf(chain),
    key,
    // mysqld looks for the CAs between the two only here, and refuses a certificate whose root it does not reach
    authority: pemOf([...authorities, ...between]),
  };
}

/** Checks that have passed, for as long as `certificateIn` keeps the certificate. Every reconcile repeats them. */
const keyDigests = new WeakMap<X509Certificate, string>();
const signerFingerprints = new WeakMap<X509Certificate, string>();

export function fits(certificate: X509Certificate | undefined, key: string): boolean {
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
  // each step leaves one out, so that a circle ends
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

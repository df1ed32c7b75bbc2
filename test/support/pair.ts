/** One certificate for all tests. It is valid for a hundred years, so that the clock of a test may say what it likes. */
import { X509Certificate } from 'node:crypto';
import type { IssueCertificate, TlsKeyPair } from '../../src/controller/desired/validate-tls-key-pair.ts';
import { selfSigned } from '../../src/tools/build/self-signed-certificate.ts';

const { key, cert } = await selfSigned(36_500);

export const PAIR: TlsKeyPair = { certificate: cert, key, authority: cert, authorityKey: key };
/** What the function is told when it is the only one (`Access`). */
export const CERTIFICATES: readonly string[] = [new X509Certificate(cert).fingerprint256];
/** Stands for src/controller/certificate-issuer.ts, which takes a busy machine 50 ms. */
export const samePair: IssueCertificate = async () => PAIR;

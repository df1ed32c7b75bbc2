/** Issues TLS certificates: a CA for each Mysql, and one server certificate that all its members share. */
import { createPrivateKey, KeyObject, type webcrypto } from 'node:crypto';
import type { IssueCertificate } from './desired/validate-tls-key-pair.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' } as const;
const RSA = {
  name: 'RSASSA-PKCS1-v1_5',
  modulusLength: 2_048,
  publicExponent: new Uint8Array([1, 0, 1]),
  hash: 'SHA-256',
};
const DAY_MS = 86_400_000;
/** The lifetimes of the CA's and the members' certificates. */
const LIFETIME_MS = { authority: 3_650 * DAY_MS, member: 90 * DAY_MS };
/** How far certificates are backdated, in case the clock of a member or a client is behind. */
const CLOCK_SKEW_MS = DAY_MS;

export const issueTlsCertificate: IssueCertificate = async ({
  name,
  hosts,
  addresses = [],
  authority,
  now,
  needsRsa,
}) => {
  // These modules are loaded on demand, because a Mysql needs a certificate only when it is new and then
  // every two months. The x509 library requires reflect-metadata to be loaded first.
  await import('reflect-metadata');
  const x509 = await import('@peculiar/x509');
  const newKeys = (algorithm: typeof ALGORITHM | typeof RSA = ALGORITHM) =>
    crypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const notBefore = new Date(now.getTime() - CLOCK_SKEW_MS);
  const until = (milliseconds: number) => new Date(now.getTime() + milliseconds);

  const newAuthority = async () => {
    const keys = await newKeys();
    const certificate = await x509.X509CertificateGenerator.createSelfSigned({
      name: `CN=${name} CA`,
      keys,
      signingAlgorithm: ALGORITHM,
      notBefore,
      notAfter: until(LIFETIME_MS.authority),
      extensions: [
        new x509.BasicConstraintsExtension(true, 0, true),
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.keyCertSign | x509.KeyUsageFlags.cRLSign, true),
        await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      ],
    });
    return { certificate: certificate.toString('pem'), key: pemOf(keys.privateKey) };
  };
  const signer = authority ?? (await newAuthority());
  const issuer = new x509.X509Certificate(signer.certificate);
  const keys = await newKeys(needsRsa && RSA);
  const certificate = await x509.X509CertificateGenerator.create({
    subject: `CN=${name}`,
    issuer: issuer.subjectName,
    publicKey: keys.publicKey,
    signingKey: createPrivateKey(signer.key).toCryptoKey(ALGORITHM, false, ['sign']),
    signingAlgorithm: ALGORITHM,
    notBefore,
    notAfter: until(LIFETIME_MS.member),
    extensions: [
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
      new x509.SubjectAlternativeNameExtension([
        ...hosts.map((value) => ({ type: 'dns' as const, value })),
        ...addresses.map((value) => ({ type: 'ip' as const, value })),
      ]),
      await x509.SubjectKeyIdentifierExtension.create(keys.publicKey),
      await x509.AuthorityKeyIdentifierExtension.create(issuer.publicKey),
    ],
  });
  return {
    certificate: `${certificate.toString('pem')}\n`,
    key: pemOf(keys.privateKey),
    authority: `${signer.certificate.trim()}\n`,
    authorityKey: signer.key,
  };
};

const pemOf = (key: webcrypto.CryptoKey): string =>
  `${KeyObject.from(key).export({ type: 'pkcs8', format: 'pem' })}`;

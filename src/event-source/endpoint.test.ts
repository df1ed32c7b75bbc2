// The module @peculiar/x509 fails to load without reflect-metadata.
import 'reflect-metadata';
import assert from 'node:assert/strict';
import { KeyObject, type webcrypto } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import {
  BasicConstraintsExtension,
  SubjectAlternativeNameExtension,
  X509CertificateGenerator,
} from '@peculiar/x509';
import { Endpoint } from './endpoint.ts';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
const DAY_MS = 86_400_000;

interface Issued {
  readonly subject: string;
  readonly key: webcrypto.CryptoKey;
  readonly pem: string;
}

/** Issues a server's certificate if `ip` is given, and otherwise a CA's. Without `issuer`, it is a root. */
async function issue(name: string, issuer?: Issued, ip?: string, days = 1): Promise<Issued> {
  const { publicKey, privateKey } = await crypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const subject = `CN=${name}`;
  const certificate = await X509CertificateGenerator.create({
    subject,
    issuer: issuer?.subject ?? subject,
    publicKey,
    signingKey: issuer?.key ?? privateKey,
    signingAlgorithm: ALGORITHM,
    notBefore: new Date(Date.now() - 2 * DAY_MS),
    notAfter: new Date(Date.now() + days * DAY_MS),
    extensions: [
      ip
        ? new SubjectAlternativeNameExtension([{ type: 'ip', value: ip }])
        : new BasicConstraintsExtension(true, undefined, true),
    ],
  });
  return { subject, key: privateKey, pem: `${certificate.toString('pem')}\n` };
}

/** Posts an event to a sink that presents this chain. Returns why that fails, or else "accepted". */
async function post(chain: readonly [Issued, ...Issued[]], authorities?: string): Promise<string> {
  const key = KeyObject.from(chain[0].key).export({ type: 'pkcs8', format: 'pem' });
  const server = createServer({ key, cert: chain.map(({ pem }) => pem).join('') }, (_, response) =>
    response.end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const endpoint = new Endpoint('the sink', { url, ...(authorities && { authorities }) });
    const failure = await endpoint.post({ id: 'one', identity: 'one', headers: [], body: '{}' }, 30_000);
    return failure?.why ?? 'accepted';
  } finally {
    server.close().closeAllConnections();
  }
}

const root = await issue('root');
const intermediate = await issue('intermediate', root);
const leaf = await issue('sink', intermediate, '127.0.0.1');
const otherRoot = await issue('other root');

test("a source trusts a sink whose CACerts have any certificate of the sink's chain", async () => {
  for (const { subject, pem } of [root, intermediate, leaf])
    assert.equal(await post([leaf, intermediate], otherRoot.pem + pem), 'accepted', subject);
  assert.equal(await post([leaf], intermediate.pem), 'accepted');
});

test('a source trusts the public authorities beside CACerts', async (context) => {
  const original = getCACertificates();
  context.after(() => setDefaultCACertificates(original));
  setDefaultCACertificates([root.pem]);
  assert.equal(await post([leaf, intermediate]), 'accepted');
  assert.equal(await post([leaf, intermediate], otherRoot.pem), 'accepted');
});

test('a source refuses a certificate of another authority, for another host, or that has expired', async () => {
  const sibling = await issue('sibling', root);
  const namesake = await issue('intermediate', root);
  for (const authorities of [undefined, 'no PEM', otherRoot.pem, sibling.pem, namesake.pem])
    assert.match(await post([leaf, intermediate, root], authorities), /does not answer \(.*certificate/);
  assert.match(await post([await issue('sink', intermediate, '127.0.0.2')], intermediate.pem), /altnames/);
  assert.match(await post([await issue('sink', intermediate, '127.0.0.1', -1)], intermediate.pem), /expired/);
});

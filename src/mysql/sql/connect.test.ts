/** Tests that the operator sends its MySQL password only to a server with a trusted certificate. */
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { describe, test } from 'node:test';
import tls from 'node:tls';
import { CERTIFICATES } from '../../../test/support/pair.ts';
import { scriptedServer } from '../../../test/support/scripted-server.ts';
import { issueTlsCertificate } from '../../controller/certificate-issuer.ts';
import { connect, type Target } from './connect.ts';

const request = { name: 'db', hosts: ['db'], authority: undefined };
const targetAt = (port: number, certificates: Target['certificates']): Target => ({
  name: 'db-0',
  host: '127.0.0.1',
  port,
  user: 'operator',
  password: 'p',
  certificates,
  connectTimeout: 20_000,
});

describe('the operator logs in', () => {
  test('the operator logs in only to a server that presents a certificate from the TLS Secret', async () => {
    const stranger = await issueTlsCertificate({ ...request, now: new Date() });
    await using member = await scriptedServer('9.7.4');
    await using other = await scriptedServer('9.7.4', undefined, [], stranger);
    (await connect(targetAt(member.port, CERTIFICATES))).close();
    assert.deepEqual(member.users, ['operator']);
    await assert.rejects(connect(targetAt(other.port, CERTIFICATES)), { name: 'Unproven' });
    await assert.rejects(connect(targetAt(other.port, [])), { name: 'Unproven' });
    assert.deepEqual(other.users, []);
  });

  test('the operator logs in to a server whose pinned certificate has expired', async () => {
    const expired = await issueTlsCertificate({ ...request, now: new Date('2020-01-01') });
    const { fingerprint256 } = new X509Certificate(expired.certificate);
    await using member = await scriptedServer('9.7.4', undefined, [], expired);
    (await connect(targetAt(member.port, [...CERTIFICATES, fingerprint256]))).close();
    assert.deepEqual(member.users, ['operator']);
  });

  test("the operator logs in without a certificate check to a server that is too old to present the Secret's certificate", async () => {
    const own = await issueTlsCertificate({ ...request, now: new Date() });
    await using member = await scriptedServer('5.7.44', undefined, [], own);
    (await connect(targetAt(member.port, undefined))).close();
    assert.deepEqual(member.users, ['operator']);
  });
});

test('the check of a pinned certificate does not call getPeerX509Certificate(), which leaks memory', async (t) => {
  const leaking = t.mock.method(tls.TLSSocket.prototype, 'getPeerX509Certificate');
  await using member = await scriptedServer('9.7.4');
  (await connect(targetAt(member.port, CERTIFICATES))).close();
  assert.deepEqual([member.users, leaking.mock.callCount()], [['operator'], 0]);
});

test('a MySQL connection uses the smallest possible cache for prepared statements', async () => {
  await using member = await scriptedServer('9.7.4');
  const server = await connect(targetAt(member.port, CERTIFICATES));
  server.close();
  assert.equal(server.driver.config.maxPreparedStatements, 1);
});

test("the operator's MySQL connections share one TLS context, and none resumes a TLS session", async (context) => {
  await using member = await scriptedServer('9.7.4');
  const { mock } = context.mock.method(tls, 'connect');
  for (let count = 0; count < 3; count += 1) {
    const server = await connect(targetAt(member.port, CERTIFICATES));
    await server.query('SELECT 1');
    server.close();
  }
  const options = mock.calls.map(({ arguments: [first] }) => first as unknown as tls.ConnectionOptions);
  assert.equal(new Set(options.map(({ secureContext }) => secureContext ?? assert.fail())).size, 1);
  assert.deepEqual(
    options.map(({ session }) => session),
    [undefined, undefined, undefined],
  );
});

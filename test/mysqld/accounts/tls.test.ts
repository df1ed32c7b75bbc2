/**
 * Tests the TLS certificate of real members: how the pod's scripts load it, and how clients and the operator
 * verify it.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { peerLogin } from '../../../src/agent/adapters/peer-login.ts';
import { issueTlsCertificate } from '../../../src/controller/certificate-issuer.ts';
import type { TlsKeyPair } from '../../../src/controller/desired/validate-tls-key-pair.ts';
import type { Access } from '../../../src/mysql/members-interface.ts';
import { inSession } from '../../../src/mysql/sql/session.ts';
import { eventually } from '../../support/eventually.ts';
import { PAIR } from '../../support/pair.ts';
import { writable } from '../support/defaults.ts';
import { ACCESS, answers, Machine, membersOf } from '../support/group.ts';
import { INSTALLED, noMysqld, without } from '../support/installation.ts';
import type { Pod } from '../support/pod.ts';

const { signal } = new AbortController();
const newPair = (now = new Date()): Promise<TlsKeyPair> =>
  issueTlsCertificate({ name: 'db', hosts: ['db.shop.svc', 'localhost'], authority: undefined, now });
const digestOf = ({ certificate }: TlsKeyPair): string => new X509Certificate(certificate).fingerprint256;
/** Returns the operator's credentials, trusting only the given certificates. */
const knowing = (...pairs: readonly TlsKeyPair[]): Access => ({
  ...ACCESS,
  certificates: pairs.map(digestOf),
});

/** Tells whether the server presents this certificate, by logging in as an operator that trusts no other. */
async function shows(pod: Pod, pair: TlsKeyPair): Promise<boolean> {
  const [report] = await membersOf(pod).report([pod.member], knowing(pair), signal);
  return report?.answered ?? false;
}

describe('the certificate of a member', { skip: noMysqld || without('RELOAD TLS', '8.0.16') }, () => {
  let machine: Machine;
  before(async () => {
    machine = await Machine.create();
  });
  after(() => machine?.[Symbol.asyncDispose]());

  test("a member presents the Secret's certificate from its start, and a client can verify it with VERIFY_IDENTITY", async () => {
    const pod = await machine.prepared(0);
    const pair = await newPair();
    await pod.setPair(pair);
    pod.start();
    await answers(pod);
    assert.ok(await shows(pod, pair));
    const ask = (host: string) =>
      promisify(execFile)(INSTALLED?.mysql ?? assert.fail(), [
        ...['--no-defaults', '--protocol=TCP', `--host=${host}`, `--port=${pod.port}`],
        ...['--ssl-mode=VERIFY_IDENTITY', `--ssl-ca=${join(pod.folder, 'tls', 'ca.crt')}`],
        ...[`--user=${ACCESS.operator.user}`, `--password=${ACCESS.operator.password}`, '--execute=SELECT 1'],
      ]);
    await ask('localhost');
    await assert.rejects(ask('127.0.0.1'), /SSL connection error/);
    await machine.remove([pod]);
  });

  test("an agent logs in to another pod's member only if that member's certificate is signed by the CA in the agent's own ca.crt", async () => {
    const [pod, other] = [await machine.started(0), await machine.prepared(1)];
    const folders = { tls: join(other.folder, 'tls'), credentials: join(other.folder, 'credentials') };
    const logIn = async () =>
      inSession({ ...peerLogin(folders, { host: '127.0.0.1', port: pod.port }), timeout: 30_000 }, (sql) =>
        sql.value('SELECT CURRENT_USER()'),
      );
    assert.equal(await logIn(), 'mysql_operator@%');
    await other.setPair(await newPair());
    await assert.rejects(logIn(), /certificate/);
    await other.setPair({ ...PAIR, authority: '' });
    await assert.rejects(logIn(), /has no ca\.crt/);
    await machine.remove([pod, other]);
  });

  test("a member's certificate is replaced under load without a lost connection", async () => {
    const pod = await machine.started(0);
    const pair = await newPair();
    let isOver = false;
    const clients = Array.from({ length: 8 }, async () => {
      const client = await pod.connect();
      let queries = 0;
      for (; !isOver; queries += 1) await client.query('SELECT 1');
      client.destroy();
      return queries;
    });
    await pod.setPair(pair);
    await eventually('the new one is shown', 30, () => shows(pod, pair));
    isOver = true;
    assert.ok((await Promise.all(clients)).every((queries) => queries > 0));
    await machine.remove([pod]);
  });

  test('a member keeps its certificate when the new one does not match its key, logs that once, and loads the next valid one', async () => {
    const pod = await machine.started(0);
    const [pair, other] = [await newPair(), await newPair()];
    await pod.setPair({ ...pair, key: other.key });
    await eventually('it is told', 30, async () => pod.log.includes('is not taken: ERROR 3888'));
    assert.ok(await shows(pod, PAIR));
    await pod.setPair(pair);
    await eventually('the next one is shown', 30, () => shows(pod, pair));
    assert.equal(pod.log.match(/is not taken/g)?.length, 1);
    await machine.remove([pod]);
  });

  test('a member that started with an expired certificate loads a valid one later without a restart', async () => {
    const pod = await machine.prepared(0);
    await pod.setPair(await newPair(new Date('2020-01-01')));
    pod.start();
    await answers(pod);
    const [report] = await membersOf(pod).report([pod.member], ACCESS, signal);
    assert.deepEqual(report, {
      answered: false,
      name: 'db-0',
      why: 'presents a certificate that the operator does not know',
      lockedOut: true,
    });
    await pod.setPair(PAIR);
    await eventually('it is shown', 30, () => shows(pod, PAIR));
    await machine.remove([pod]);
  });

  test('a group forms while one member has a certificate from a new CA and the other still has the old one', async () => {
    const pods = [await machine.started(0), await machine.started(1)] as const;
    const [a, b] = pods;
    const pair = await newPair();
    await a.setPair(pair);
    await eventually('the new one is shown', 30, () => shows(a, pair));
    const access = knowing(pair, PAIR);
    const members = membersOf(...pods);
    await members.bootstrap(a.member, access, { expected: '' }, signal);
    await writable(a);
    await members.join(b.member, access, [a.member], signal);
    await eventually('both are ONLINE', 60, async () => {
      const reports = await members.report([a.member, b.member], access, signal);
      return reports.every((report) => report.answered && report.state === 'ONLINE');
    });
    await machine.remove(pods);
  });
});

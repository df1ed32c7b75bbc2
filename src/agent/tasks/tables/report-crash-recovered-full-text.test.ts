import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OFFLINE, SECONDARY, TaskRun } from '../../../../test/support/agent.ts';
import type { CrashRecoveryRecord } from '../../../mysql/full-text/crash-recovery-file.ts';
import { type FullTextPort, reportingFullText } from './report-crash-recovered-full-text.ts';
import { TableFindings } from './scan-findings.ts';

const POSTS = { count: 1, tables: [{ schema: 'app', name: 'posts' }] };

function aMember(noted?: CrashRecoveryRecord) {
  const server = { recoveredAt: 0, indexSpace: 5, failures: 0, scans: 0, noted };
  const findings = new TableFindings();
  const port: FullTextPort = {
    recoveredAt: async () => (server.failures-- > 0 ? assert.fail('no answer') : server.recoveredAt),
    lastSpace: async () => server.indexSpace,
    async tablesUpTo(lastSpace) {
      server.scans += 1;
      return server.indexSpace <= lastSpace ? POSTS : undefined;
    },
    loadRecovery: async () => server.noted,
    async saveRecovery(recovery) {
      server.noted = recovery;
    },
  };
  const run = new TaskRun((context) => reportingFullText(context, port, findings));
  const namedAfter = async (ticks: number, status = SECONDARY) => {
    await run.ticks(ticks, status);
    return run.publisher.published('recovered_full_text');
  };
  const rebuild = () => {
    server.indexSpace += 1;
    findings.scans += 1;
  };
  return { server, run, namedAfter, rebuild };
}

test('a member that has never recovered scans nothing and writes nothing', async () => {
  const { server, namedAfter, rebuild } = aMember();
  assert.equal(await namedAfter(5), undefined);
  rebuild();
  assert.equal(await namedAfter(5), undefined);
  assert.deepEqual([server.scans, server.noted], [0, undefined]);
});

test('the tables stay named across a clean restart in a new pod, until they are rebuilt', async () => {
  const { server, run, namedAfter, rebuild } = aMember();
  server.recoveredAt = 100;
  assert.deepEqual(await namedAfter(3, OFFLINE), POSTS);
  server.recoveredAt = 0;
  run.restart();
  assert.deepEqual(await namedAfter(20), POSTS);
  assert.equal(server.scans, 2);
  rebuild();
  assert.equal(await namedAfter(3), undefined);
});

test('a rebuild holds for a new agent of the same server, and not beyond the next crash', async () => {
  const { server, run, namedAfter, rebuild } = aMember();
  server.recoveredAt = 100;
  await namedAfter(3);
  rebuild();
  await namedAfter(3);
  const { scans } = server;
  run.restart();
  assert.equal(await namedAfter(3), undefined);
  assert.equal(server.scans, scans);
  server.recoveredAt = 200;
  assert.deepEqual(await namedAfter(3, { ...SECONDARY, connection: 2 }), POSTS);
});

test('of a restore, only what its Job could not rebuild is named', async () => {
  for (const [indexSpace, named] of [
    [5, POSTS],
    [6, undefined],
  ] as const) {
    const { server, namedAfter } = aMember({ at: 200, lastSpace: 5 });
    Object.assign(server, { recoveredAt: 100, indexSpace });
    assert.deepEqual(await namedAfter(3), named);
  }
});

test('a check that fails is logged and repeated, and a server without the error log table is not asked', async () => {
  const { server, run, namedAfter } = aMember();
  Object.assign(server, { recoveredAt: 100, failures: 1 });
  assert.equal(await namedAfter(20, { ...SECONDARY, version: '8.0.21' }), undefined);
  assert.equal(await namedAfter(5), undefined);
  assert.deepEqual(await namedAfter(10), POSTS);
  assert.deepEqual(run.logged, ['the full-text indexes are not checked: no answer']);
});

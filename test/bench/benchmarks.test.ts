/**
 * Runs each local benchmark and build command at its smallest size, without judging its speed. The tests are
 * in one file because the commands share dist/.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { noCgroup } from '../mysqld/support/cgroup.ts';
import { noFollower } from '../mysqld/support/follower.ts';
import { noMysqld } from '../mysqld/support/installation.ts';
import { noMysqlbinlog } from '../mysqld/support/mysqlbinlog.ts';
import { noSite } from '../mysqld/support/site.ts';
import { noTmpfs } from '../mysqld/support/small-volume.ts';
import { requiresControlPlane } from '../support/control-plane.ts';
import { lastLineOf } from '../support/npm.ts';
import { noSysbench } from '../support/sysbench.ts';
import { noReplay } from './recovery-by-hand.ts';

const leavesOf = (value: unknown): unknown[] =>
  typeof value === 'object' && value ? Object.values(value).flatMap(leavesOf) : [value];

test("the benchmark command npm run bench prints numbers for the reconciler's cold start, event latency, throughput and API requests, and for the resync and the bundle sizes", async () => {
  const { node, ...parts } = JSON.parse(await lastLineOf('bench', '--smoke --json'));
  assert.equal(node, process.version);
  assert.deepEqual(Object.keys(parts), ['boot', 'warm', 'load', 'requests', 'resync', 'bytes']);
  for (const [name, part] of Object.entries(parts)) {
    const figures = leavesOf(part);
    assert.ok(figures.length > 0 && figures.every(Number.isFinite), `${name}: ${JSON.stringify(part)}`);
  }
});

test('npm run bench --only bundles prints the CPU time of loading each JavaScript bundle', async () => {
  const { bundles } = JSON.parse(await lastLineOf('bench', '--only bundles --smoke --json'));
  assert.ok(bundles.length > 0);
  for (const { name, cpuMs } of bundles) assert.ok(Number.isFinite(cpuMs), name);
});

test('npm run bench --only replay prints the time of a binlog replay by a restore and by mysqlbinlog | mysql', {
  skip: noReplay,
}, async () => {
  const { replay } = JSON.parse(await lastLineOf('bench', '--only replay --smoke --json'));
  assert.ok(replay[0].byChannel > 0 && replay[0].byText > 0);
});

test("npm run bench:memory prints a member's memory at start, under writes, during a clone and during a join", {
  skip: noMysqld || noCgroup,
}, async () => {
  const { limit, resident } = JSON.parse(await lastLineOf('bench:memory', '--seconds 1 --cache 0'));
  assert.equal(limit, 1024);
  for (const phase of ['start', 'all connections write', 'clone', 'join'])
    assert.ok(resident[phase] > 0, phase);
});

test("npm run bench:memory --only commits prints how much each of three members' memory grows while large transactions commit at once", {
  skip: noMysqld || noCgroup,
}, async () => {
  const { result, growth } = JSON.parse(await lastLineOf('bench:memory', '--only commits --sessions 2'));
  assert.deepEqual([result, growth.length], ['passed', 3]);
  assert.ok(growth[0] > 0);
});

test("npm run bench:memory --only compression prints how much each of three members' memory grows during a transaction with binlog compression", {
  skip: noMysqld || noCgroup,
}, async () => {
  const { result, growth } = JSON.parse(
    await lastLineOf('bench:memory', '--only compression --cases backfill'),
  );
  assert.deepEqual([result, growth.length], ['passed', 3]);
});

test('npm run bench:binlog, which checks that binary logs do not fill a small volume, runs its UPDATEs without an error and prints the peak volume usage', {
  skip: noMysqld || noTmpfs,
}, async () => {
  const { writtenMiB, failed, peakPercent } = JSON.parse(
    await lastLineOf('bench:binlog', '--write 1 --rows 1'),
  );
  assert.equal(failed, 0);
  assert.ok(writtenMiB >= 1 && peakPercent[0] > 0);
});

test('npm run bench:restore --only estimate prints the estimated and the real time of a restore', {
  skip: noMysqld,
}, async () => {
  const { real, ratio } = JSON.parse(await lastLineOf('bench:restore', '--only estimate --data 1 --log 100'));
  assert.ok(real > 0 && ratio > 0);
});

test("npm run bench:history prints the binlog search's speedup over mysqlbinlog and its peak memory", {
  skip: noMysqlbinlog,
}, async () => {
  const { mixed, tiny, compressed, memory } = JSON.parse(await lastLineOf('bench:history', '--megabytes 1'));
  for (const figure of [mixed.speedup, tiny.speedup, compressed.speedup, memory[1].peakMiB])
    assert.ok(figure > 0);
});

test("npm run bench:tenants archives one Mysql's binlog while the object stores of four others hang", {
  skip: noMysqld,
}, async () => {
  const { archived } = JSON.parse(await lastLineOf('bench:tenants', '--calls 1 --every 0'));
  assert.equal(archived, 1);
});

test('npm run bench:accounts prints the reconcile time and idle CPU use of a Mysql with MySQL accounts, for the working tree and for the last release', {
  skip: noMysqld,
}, async () => {
  const line = await lastLineOf('bench:accounts', '--databases 2 --users 2 --turns 1 --seconds 10');
  for (const figure of leavesOf(JSON.parse(line))) assert.ok(Number(figure) > 0, line);
});

test('npm run bench:crowded prints the CPU time of monitoring a MySQL server, first while it is empty and then with many tables and idle sessions', {
  skip: noMysqld,
}, async () => {
  const line = await lastLineOf('bench:crowded', '--members 1 --tables 5 --sessions 5 --seconds 10');
  assert.match(line, /in the server( +\d+\.\d\d){3}/);
});

test("npm run bench:fleet prints the reconciler's API requests and peak memory for simultaneous failovers", async () => {
  const { mysqls, requests, peakMiB } = JSON.parse(await lastLineOf('bench:fleet', '--mysqls 2 --speed 20'));
  assert.ok(mysqls === 2 && requests > 0 && peakMiB > 0);
});

test('npm run bench:watcher prints the peak memory of the process that watches Kubernetes objects for the operator', {
  skip: requiresControlPlane(),
}, async () => {
  const figures = JSON.parse(await lastLineOf('bench:watcher', '--objects 10'));
  for (const name of ['runningMiB', 'failingSinkMiB', 'startedMiB']) assert.ok(figures[name] > 0, name);
});

test('npm run bench:sql prints the throughput of a one-member Mysql relative to a plain MySQL server', {
  skip: noMysqld || noCgroup || noSysbench,
}, async () => {
  const { name, ratio } = JSON.parse(
    await lastLineOf('bench:sql', '--size 1 --rows 1000 --turns 1 --seconds 1'),
  );
  assert.equal(name, 'size 1');
  assert.ok(ratio > 0);
});

test('npm run bench:pooler runs the queries of many accounts through the pooler without an error', {
  skip: noMysqld || noSysbench,
}, async () => {
  const { after } = JSON.parse(
    await lastLineOf('bench:pooler', '--before . --only reconnect,accounts --rounds 1 --seconds 1'),
  );
  assert.deepEqual(after.errors, {});
  assert.ok(after.perSecond > 0);
});

test('npm run bench:recovery prints the times and the peak memory of a point-in-time restore', {
  skip: noReplay,
}, async () => {
  const figures = JSON.parse(await lastLineOf('bench:recovery', '--data 1 --log 1000 --seconds 1'));
  for (const name of ['seconds', 'piped', 'archiverMiB', 'nodeMiB', 'mysqldMiB'])
    assert.ok(figures[name] > 0, name);
});

test("npm run bench:follow prints the time and peak memory of a follower's initial copy", {
  skip: noFollower || noSysbench,
}, async () => {
  const figures = JSON.parse(await lastLineOf('bench:follow', '--only memory --rows 40000'));
  for (const name of ['seconds', 'mysqld', 'program']) assert.ok(figures[name] > 0, name);
});

test("npm run bench:follow compares the speed of a follower's initial copy with mysqldump | mysql", {
  skip: noFollower,
}, async () => {
  const { ratio, copy } = JSON.parse(await lastLineOf('bench:follow', '--only copy --megabytes 1'));
  assert.ok(ratio > 0 && copy.clientMiB > 0);
});

test("npm run bench:failover prints failover times for plain MySQL servers and for the operator's members", {
  skip: noSite,
}, async () => {
  const { floor, restart, operator } = JSON.parse(await lastLineOf('bench:failover', '--rounds 1'));
  for (const step of [floor.writable, restart.writable, operator.served]) assert.ok(step.median > 0);
});

test('npm run image and npm run plugin print the paths of the files that they built', async () => {
  assert.match(await lastLineOf('image'), /dist\/image\.tar/);
  assert.match(await lastLineOf('plugin'), /^dist\/plugin\/kubectl-mysql/);
});

test('npm run bench:undo prints the time of an undo and of a restore, the slowest other write, and the memory', {
  skip: noMysqld,
}, async () => {
  const figures = JSON.parse(await lastLineOf('bench:undo', '--megabytes 2 --rows 1000'));
  for (const name of ['ratio', 'slowestWriteSeconds', 'programMiB']) assert.ok(figures[name] > 0, name);
});

test("npm run bench:source prints a source's rate, latency and memory, and its losses under a failover", {
  skip: noMysqld,
}, async () => {
  const { source } = JSON.parse(await lastLineOf('bench:source', '--rows 100 --megabytes 1 --concurrency 8'));
  for (const figure of [
    source.changes[8],
    source.existing[8],
    source.toSlowSink,
    source.medianMs,
    source.peakAfterLargeMiB,
  ])
    assert.ok(figure > 0);
  const { changes, wrongRows } = JSON.parse(await lastLineOf('bench:source', '--rows 2000 --failovers 1'));
  assert.deepEqual([changes >= 1_000, wrongRows], [true, 0]);
});

test("npm run bench:reconciler prints the reconciler's memory after each fifth of its reconciles", {
  skip: noMysqld,
}, async () => {
  const { stages, ratio } = JSON.parse(await lastLineOf('bench:reconciler', '--reconciles 100 --mysqls 1'));
  assert.deepEqual([stages.length, leavesOf(stages).every(Number.isFinite), ratio > 0], [5, true, true]);
});

test('npm run bench:comparison prints the time to find a wrong row, and the cost under load and at rest', {
  skip: noMysqld || noSysbench,
}, async () => {
  const options = '--rows 200 --rounds 1 --turns 1 --seconds 1';
  const { detection, throughput, rest } = JSON.parse(await lastLineOf('bench:comparison', options));
  for (const figure of [detection.seconds[0], throughput.ratio, rest.ratio]) assert.ok(figure > 0);
});

/** The program as its container runs it: exit codes, the termination message, a signal, and progress for others. */
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { parseTerminationMessage } from '../../src/backup/status/termination-message.ts';
import { freePorts } from '../mysqld/support/pod.ts';
import { BackupBench } from '../support/backup-job.ts';
import { eventually } from '../support/eventually.ts';

const PROGRAM = new URL('../../functions/backup/main.ts', import.meta.url).pathname;

interface Run {
  readonly child: ChildProcess;
  readonly ended: Promise<{ readonly code: number | null; readonly log: string }>;
}

/** `through`: a program that starts it. */
function start(
  bench: BackupBench,
  command: string,
  env: Readonly<Record<string, string>> = {},
  through: readonly string[] = [],
): Run {
  bench.write('termination-log', '');
  const [program = '', ...args] = [...through, process.execPath, PROGRAM, command];
  const { NODE_COMPILE_CACHE } = process.env;
  const child = spawn(program, args, { env: { NODE_COMPILE_CACHE, ...bench.env, ...env } });
  const log = text(child.stdout);
  const ended = once(child, 'exit').then(async ([code]) => ({ code, log: await log }));
  return { child, ended };
}

const outcomeOf = (bench: BackupBench) => parseTerminationMessage(bench.read('termination-log'));

test('a backup ends with its outcome, and a restore tells how far it is', async () => {
  await using bench = await BackupBench.create();
  bench.write('copy/shop/orders.ibd', randomBytes(1_000_000));
  const { code, log } = await start(bench, 'upload').ended;
  assert.equal(code, 0, log);
  const outcome = outcomeOf(bench);
  assert.ok(outcome && 'backup' in outcome);
  assert.match(
    log,
    /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ backup \S+ is complete: 1\.0 MB in backups\/shop\/db, after /m,
  );

  bench.fake.fail('stalled', { when: ({ key }) => key.includes('data-') });
  const [port] = await freePorts(1);
  const { child, ended } = start(bench, 'fetch', { PROGRESS_PORT: `${port}`, ADOPT: 'verify' });
  await eventually('half of it is there', 20, async () => {
    const answer = await fetch(`http://127.0.0.1:${port}/`);
    const { percent } = (await answer.json()) as { percent: number };
    return percent === 50;
  });
  child.kill('SIGTERM');
  assert.equal((await ended).code, 1);
  assert.deepEqual(outcomeOf(bench), {
    failed: { reason: 'VerifyFailed', message: 'the command fetch was ended by SIGTERM' },
  });
});

test('a signal ends a backup at once, and leaves no upload behind', async () => {
  await using bench = await BackupBench.create();
  // large enough to go up in parts
  bench.write('copy/shop/orders.ibd', randomBytes(40_000_000));
  bench.fake.fail('silent', { when: ({ query }) => query.get('partNumber') === '2' });
  const { child, ended } = start(bench, 'upload');
  await eventually('it uploads', 20, async () =>
    bench.fake.requests.some(({ query }) => query.get('partNumber') === '2'),
  );
  const began = performance.now();
  child.kill('SIGTERM');
  assert.equal((await ended).code, 1);
  assert.ok(performance.now() - began < 5_000);
  assert.match(
    bench.read('termination-log'),
    /"BackupFailed","message":"the command upload was ended by SIGTERM"/,
  );
  assert.deepEqual(await bench.fake.storage.names(), []);
});

test('a store that refuses is known within seconds, by name and with the way out', async () => {
  await using bench = await BackupBench.create();
  const { code, log } = await start(bench, 'check', {
    AWS_SECRET_ACCESS_KEY: 'wrong',
    CREDENTIALS_SECRET: 's3',
  }).ended;
  assert.equal(code, 1);
  const outcome = outcomeOf(bench);
  assert.ok(outcome && 'failed' in outcome);
  assert.equal(outcome.failed.reason, 'StoreRefused');
  assert.match(outcome.failed.message, /Correct AWS_SECRET_ACCESS_KEY in the Secret s3$/);
  assert.ok(log.includes(outcome.failed.message));
});

test('wrong usage is told apart', async () => {
  await using bench = await BackupBench.create();
  assert.equal((await start(bench, 'delete').ended).code, 2);
  const { code, log } = await start(bench, '--help').ended;
  assert.equal(code, 0);
  assert.match(log, /^backup COMMAND\n/);
});

test('a volume that takes no more is named as the cause', async () => {
  await using bench = await BackupBench.create();
  bench.write('copy/shop/orders.ibd', randomBytes(3_000_000));
  assert.equal((await start(bench, 'upload').ended).code, 0);
  // stands for a full disk: no file may have more than 1,000 blocks of 1 kB
  const { code, log } = await start(bench, 'fetch', {}, [
    'bash',
    '-c',
    `trap '' XFSZ; ulimit -f 1000; exec "$0" "$@"`,
  ]).ended;
  assert.equal(code, 1, log);
  assert.match(bench.read('termination-log'), /"RestoreFailed","message":"EFBIG: file too large, write"/);
});

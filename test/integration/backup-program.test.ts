/**
 * Runs the backup program as a process, as its container does, and checks its exit codes, termination
 * message, handling of signals and progress endpoint.
 */
import assert from 'node:assert/strict';
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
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

/** Starts the backup program. `through` is an optional wrapper command that launches it. */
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

test("the backup program reports a finished upload in its termination message, and serves the progress of a restore's download over HTTP", async () => {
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

test("a restore's download that hangs on its volume is ended, and says so", async () => {
  await using bench = await BackupBench.create();
  // Reading a pipe that has no writer blocks a thread, as a volume does that no longer answers.
  execFileSync('mkfifo', [bench.path('job/asked')]);
  assert.equal((await start(bench, 'fetch', { STALL_SECONDS: '2' }).ended).code, 1);
  const message = 'the step fetch made no progress for 2 s, and was ended. Check the volume and the store';
  assert.deepEqual(outcomeOf(bench), { failed: { reason: 'RestoreFailed', message } });
});

test('SIGTERM ends a backup within seconds, and leaves nothing in the bucket', async () => {
  await using bench = await BackupBench.create();
  // The file is large enough for a multipart upload.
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

test('with a wrong access key, the backup check fails with StoreRefused and names the key and Secret to correct', async () => {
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

test('the backup program exits with 2 for an unknown command, and with 0 for --help', async () => {
  await using bench = await BackupBench.create();
  assert.equal((await start(bench, 'delete').ended).code, 2);
  const { code, log } = await start(bench, '--help').ended;
  assert.equal(code, 0);
  assert.match(log, /^backup COMMAND\n/);
});

test('a restore that cannot write to its volume reports the write error in its termination message', async () => {
  await using bench = await BackupBench.create();
  bench.write('copy/shop/orders.ibd', randomBytes(3_000_000));
  assert.equal((await start(bench, 'upload').ended).code, 0);
  // A file size limit of 1,000 blocks of 1 kB simulates a full disk.
  const { code, log } = await start(bench, 'fetch', {}, [
    'bash',
    '-c',
    `trap '' XFSZ; ulimit -f 1000; exec "$0" "$@"`,
  ]).ended;
  assert.equal(code, 1, log);
  assert.match(bench.read('termination-log'), /"RestoreFailed","message":"EFBIG: file too large, write"/);
});

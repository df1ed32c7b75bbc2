/** Runs `npm start` as a separate process, as a user would. */

import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { eventually } from '../support/eventually.ts';
import { requiresKubectl } from '../support/requires.ts';

const MAIN = new URL('../../src/dev/local/main.ts', import.meta.url).pathname;

interface Run {
  readonly child: ChildProcessWithoutNullStreams;
  /** Returns everything that the process has written to stdout and stderr so far. */
  output(): string;
  /** Resolves when the output matches; rejects when the process ended before. */
  until(pattern: RegExp): Promise<RegExpMatchArray>;
  readonly ended: Promise<number>;
}

/** The started processes. They are killed at the end, so that a failed test cannot keep this file running. */
const children = new Set<ChildProcessWithoutNullStreams>();
after(() => {
  for (const child of children) child.kill('SIGKILL');
});

function start(...args: string[]): Run {
  const child = spawn(process.execPath, [MAIN, '--model', '--page-port', '0', ...args]);
  children.add(child);
  let text = '';
  child.stdout.on('data', (chunk) => {
    text += chunk;
  });
  let errors = '';
  child.stderr.on('data', (chunk) => {
    errors += chunk;
  });
  const ended = once(child, 'close').then(([code]) => code as number);
  const until = async (pattern: RegExp) => {
    for (;;) {
      const match = text.match(pattern);
      if (match) return match;
      const over = await Promise.race([once(child.stdout, 'data').then(() => false), ended.then(() => true)]);
      if (over && !text.match(pattern)) throw new Error(`ended before ${pattern}: ${text}${errors}`);
    }
  };
  return { child, output: () => text + errors, until, ended };
}

describe('npm start', () => {
  test('npm start --once makes the sample Mysql Ready and prints a JSON summary as its last line', async () => {
    const run = start('--once', '--speed', '10');
    assert.equal(await run.ended, 0, run.output());
    const last = JSON.parse(run.output().trim().split('\n').at(-1) ?? '');
    assert.equal(last.ready, true);
    assert.deepEqual(last.nodes, ['mysql-sample-0', 'mysql-sample-1', 'mysql-sample-2']);
    for (const count of ['seconds', 'events', 'passes', 'writes']) assert.ok(last[count] > 0, count);
  });

  test('npm start --no-sample suggests no command for the sample, which does not exist', async () => {
    const run = start('--no-sample', '--port', '0');
    await run.until(/Changes of state follow/);
    run.child.kill('SIGINT');
    await run.ended;
    assert.deepEqual(run.output().match(/(?<= {2})kubectl .*/g), ['kubectl get mysql --all-namespaces']);
  });

  test('npm start says why a Mysql does not become Ready, and with --once exits 1 at the timeout', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'start-'));
    const file = join(folder, 'bad.yaml');
    writeFileSync(
      file,
      '{apiVersion: example.com/v1alpha1, kind: Mysql, metadata: {name: a}, spec: {size: 1, image: "bad:1"}}',
    );
    // Check the printed reason and the timeout in separate runs, because on a busy machine the timeout may
    // come before the reason is printed.
    const told = start('--once', '--file', file);
    await told.until(/ImagePullBackOff/);
    told.child.kill();
    await told.ended;
    const run = start('--once', '--timeout', '1', '--file', file);
    assert.equal(await run.ended, 1);
    assert.equal(JSON.parse(run.output().trim().split('\n').at(-1) ?? '').ready, false);
    rmSync(folder, { recursive: true });
  });

  test('npm start --json prints one JSON object on each line, with the result last', async () => {
    const run = start('--once', '--speed', '10', '--json');
    assert.equal(await run.ended, 0, run.output());
    const lines = run
      .output()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Record<string, unknown>);
    for (const key of ['sink', 'kubeconfig', 'event', 'write', 'pass', 'nudge', 'mysql'])
      assert.ok(
        lines.some((line) => key in line),
        key,
      );
    assert.equal(lines.at(-1)?.ready, true);
  });

  test('npm start --verbose prints working commands to post an event with curl and to run a resync', async () => {
    const run = start('--port', '0', '--speed', '10', '--verbose');
    await run.until(/ ready /);
    const [, curl = ''] = await run.until(/(curl [\s\S]*?mysql-sample')/);
    const posted = await promisify(execFile)('bash', ['-c', curl]);
    assert.match(posted.stdout, /^HTTP\/1.1 204/);
    await promisify(execFile)('bash', ['-c', curl.replace('ce-id: 1', 'x: 1')]);
    await run.until(/event +malformed +→ 400: the CloudEvent has no id/);
    const [, resync = ''] = await run.until(/Look at everything +(.*)/);
    const { stdout } = await promisify(execFile)('bash', ['-c', resync]);
    assert.match(stdout, /"mysqls":1,"settled":0,"delivered":1,"undelivered":0/);
    run.child.kill('SIGINT');
    assert.equal(await run.ended, 0);
  });

  test('npm start exits 2 and names a port that is in use, and removes its kubeconfig on SIGTERM', async () => {
    const first = start('--port', '0', '--no-sample');
    const [, port = ''] = await first.until(/listens on +http:\/\/127.0.0.1:(\d+)/);
    const [, kubeconfig = ''] = await first.until(/KUBECONFIG=(\S+)/);
    const second = start('--port', port, '--no-sample');
    assert.equal(await second.ended, 2);
    assert.match(second.output(), new RegExp(`^--port ${port}: .*EADDRINUSE`));
    first.child.kill('SIGTERM');
    assert.equal(await first.ended, 0);
    assert.equal(existsSync(kubeconfig), false);
  });

  test('npm start --data saves the embedded cluster to a file, resumes it under the same kubeconfig after Ctrl-C, and refuses a second process on that file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'start-'));
    const data = join(folder, 'cluster.json');
    const first = start('--port', '0', '--speed', '10', '--data', data);
    await first.until(/Healthy/);
    const [, kubeconfig = ''] = await first.until(/KUBECONFIG=(\S+)/);
    const withKubectl = !requiresKubectl();
    if (withKubectl) await kubectl(kubeconfig, 'scale', 'mysql', 'mysql-sample', '--replicas=1');
    first.child.kill('SIGINT');
    assert.equal(await first.ended, 0, first.output());
    assert.equal(statSync(kubeconfig).mode & 0o777, 0o600);
    const second = start('--port', '0', '--data', data);
    const [, again] = await second.until(/KUBECONFIG=(\S+)/);
    assert.equal(again, kubeconfig);
    const third = start('--port', '0', '--data', data);
    assert.equal(await third.ended, 2);
    assert.match(third.output(), /--data .* is in use by another npm start, process \d+/);
    if (withKubectl) {
      const { stdout } = await kubectl(kubeconfig, 'get', 'mysql', '-o', 'jsonpath={.items[*].spec.size}');
      assert.equal(stdout, '1');
    }
    second.child.kill('SIGINT');
    assert.equal(await second.ended, 0);
    rmSync(folder, { recursive: true });
  });

  test('npm start rejects a wrong option with exit code 2, a helpful message and no stack trace', async () => {
    for (const [args, word] of [
      [['--prot', '1'], /--prot.*--help/s],
      [['--port', 'x'], /--port must be a number/],
      [['--once', '--no-sample'], /--once needs/],
      [['--kubeconfig', 'x', '--once'], /--kubeconfig goes with/],
      [['--file', '/nowhere.yaml'], /^--file \/nowhere\.yaml: /m],
      [['--once', '--file', 'crds/mysql.yaml'], /--once needs a Mysql, and crds\/mysql\.yaml has none/],
      [['--buckets', '/nowhere'], /--buckets \/nowhere: there is no such folder\. Make it/],
      [['--data', 'README.md'], /--data README\.md holds no embedded cluster/],
    ] as const) {
      const run = start('--port', '0', ...args);
      assert.equal(await run.ended, 2, run.output());
      assert.match(run.output(), word);
      assert.doesNotMatch(run.output(), /at .*\.ts:\d+/);
    }
  });

  test('npm start --help lists the options and exits 0', async () => {
    const run = start('--help');
    assert.equal(await run.ended, 0);
    for (const option of ['--once', '--file', '--data', '--kubeconfig', '--port', '--no-sample']) {
      assert.ok(run.output().includes(option), option);
    }
  });
});

const kubectl = (kubeconfig: string, ...args: string[]) =>
  promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, ...args], {
    timeout: 60_000,
    env: { ...process.env, EDITOR: 'sed -i s/max_connections/max_user_connections/' },
  });

describe('a person with kubectl', async () => {
  const skip = requiresKubectl();

  test('by default, npm start prints its addresses, three working kubectl commands and state changes, but no event log', {
    skip,
  }, async () => {
    const run = start('--port', '0', '--speed', '10');
    try {
      const [, file = ''] = await run.until(/See it live +http.*\n.*listens on +http.*\n.*KUBECONFIG=(\S+)/);
      await run.until(/Healthy: .*3 members/);
      const commands = run.output().match(/(?<= {2})kubectl .*/g) ?? [];
      const outcomes = [
        /Healthy: .*5 members/,
        /Healthy: .*mysql-sample-[1-4] accepts writes/,
        /MysqlDatabase default\/orders +Ready: /,
      ];
      assert.equal(commands.length, outcomes.length);
      const env = { ...process.env, KUBECONFIG: file };
      for (const [index, outcome] of outcomes.entries()) {
        await promisify(execFile)('bash', ['-c', commands[index] ?? ''], { env, timeout: 60_000 });
        await run.until(outcome);
      }
      assert.doesNotMatch(run.output(), /\ds {2}write |→ 204|curl /);
    } finally {
      run.child.kill('SIGINT');
      await run.ended;
    }
  });

  test('under npm start, a MysqlDatabase that is applied before its Mysql becomes Ready once the Mysql exists', {
    skip,
  }, async () => {
    const run = start('--port', '0', '--speed', '10', '--no-sample');
    try {
      const [, file = ''] = await run.until(/KUBECONFIG=(\S+)/);
      await kubectl(file, 'apply', '-f', 'crds/samples/mysqldatabase-sample.yaml');
      await run.until(/MysqlDatabase default\/orders +NotShared: /);
      await kubectl(file, 'apply', '-f', 'crds/samples/mysql-sample.yaml');
      await run.until(/MysqlDatabase default\/orders +Ready: /);
      assert.match(
        (await kubectl(file, 'get', 'mysqldatabase')).stdout,
        /^orders +mysql-sample +orders +True +Ready +orders-shop /m,
      );
      await kubectl(file, 'get', 'secret', 'orders-shop', 'orders-reports');
      assert.doesNotMatch(run.output(), /Mysql all\//);
    } finally {
      run.child.kill('SIGINT');
      await run.ended;
    }
  });

  test('under npm start, kubectl can apply, inspect, edit, scale, fail over and delete a Mysql', {
    skip,
  }, async () => {
    const run = start('--port', '0', '--speed', '10', '--no-sample');
    const [, file = ''] = await run.until(/KUBECONFIG=(\S+)/);
    const reported = async (...args: string[]) => {
      const { stdout, stderr } = await kubectl(file, ...args);
      return stdout + stderr;
    };
    try {
      await reported('apply', '-f', 'crds/samples/mysql-sample.yaml');
      await reported('wait', '--for=condition=Ready', 'mysql/mysql-sample', '--timeout=50s');
      assert.match(
        await reported('get', 'mysql'),
        /NAME\s+SIZE\s+READY\s+PRIMARY\s+STATE\s+PROTECTED\s+SECRET\s+CHANGE\s+AGE\nmysql-sample\s+3\s+True\s+mysql-sample-0\s+Healthy/,
      );
      assert.match(await reported('apply', '-f', 'crds/samples/mysql-sample.yaml'), /unchanged/);
      assert.match(
        await reported('apply', '--server-side', '--force-conflicts', '-f', 'crds/samples/mysql-sample.yaml'),
        /serverside-applied/,
      );
      assert.match(await reported('get', 'pods', '-o', 'wide'), /mysql-sample-2\s+2\/2\s+Running/);
      assert.match(await reported('describe', 'mysql', 'mysql-sample'), /Normal\s+Healthy/);
      assert.match(await reported('events'), /Healthy/);
      await reported(
        'patch',
        'mysql',
        'mysql-sample',
        '--type=merge',
        '-p',
        '{"spec":{"config":{"max_connections":"99"}}}',
      );
      assert.match(await reported('edit', 'mysql', 'mysql-sample'), /edited/);
      assert.match(
        await reported('get', 'mysql', 'mysql-sample', '-o', 'jsonpath={.spec.config}'),
        /max_user_connections/,
      );
      await reported('scale', 'mysql', 'mysql-sample', '--replicas=5');
      await reported('wait', '--for=jsonpath={.status.replicas}=5', 'mysql/mysql-sample', '--timeout=50s');
      await reported('wait', '--for=condition=Ready', 'mysql/mysql-sample', '--timeout=50s');
      const primary = (
        await reported('get', 'mysql', 'mysql-sample', '-o', 'jsonpath={.status.primary}')
      ).trim();
      const uid = () =>
        reported('get', 'pod', primary, '--ignore-not-found', '-o', 'jsonpath={.metadata.uid}');
      const deleted = await uid();
      // Do not let kubectl wait: it waits by name, and may see only the replacement pod.
      await reported('delete', 'pod', primary, '--wait=false');
      await eventually('the pod is gone', 60, async () => (await uid()) !== deleted);
      await reported('wait', '--for=condition=Ready', 'mysql/mysql-sample', '--timeout=50s');
      await reported('delete', 'mysql', 'mysql-sample');
      assert.match(await reported('get', 'sts,svc,cm,pdb'), /No resources found/);
      assert.match(
        await reported('get', 'pvc,secret', '-o', 'name'),
        /persistentvolumeclaim\/data-mysql-sample-0[\s\S]*secret\/mysql-sample-credentials/,
      );
    } finally {
      run.child.kill('SIGINT');
      await run.ended;
    }
  });

  test('the commands that npm start prints take a backup, and restore it after the Mysql and its volumes are deleted', {
    skip,
  }, async () => {
    const run = start('--port', '0', '--speed', '10', '--verbose');
    const [, file = ''] = await run.until(/KUBECONFIG=(\S+)/);
    const [, enable = '', wait = '', backUp = '', restore = ''] = await run.until(
      /Back it up +(.*)\n.* {2}(.*)\n.* {2}(.*)\nand get a copy +(.*)\n/,
    );
    const env = { ...process.env, KUBECONFIG: file };
    const typed = (command: string) => promisify(execFile)('bash', ['-c', command], { env, timeout: 60_000 });
    try {
      await typed(enable);
      await typed(wait);
      await typed(backUp);
      await run.until(/backup-now-\w+ upload: backup \S+ is complete/);
      const [, saved] = await run.until(/clone: copied (\d+) transactions/);
      assert.ok(Number(saved) > 0);
      await typed('kubectl delete mysql --all && kubectl delete pvc --all');
      await typed(restore);
      // The restore also includes the binlogs that were archived after the backup.
      const [, found] = await run.until(/fetch: fetched backup .*: (\d+) transactions/);
      assert.ok(Number(found) >= Number(saved));
      await typed('kubectl wait --for=condition=Ready mysql/mysql-copy --timeout=50s');
    } finally {
      run.child.kill('SIGINT');
      await run.ended;
    }
  });
});

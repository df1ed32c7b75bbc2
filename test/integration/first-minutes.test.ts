/** Runs `npm start`, `npm run image` and kind.sh on machines that lack a prerequisite. No server starts. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { FETCHED_VERSION } from '../../src/dev/local/fetch-mysql.ts';
import VERSIONS from '../env/versions.json' with { type: 'json' };
import { temporaryFolder } from '../support/folder.ts';
import { ROOT } from '../support/pages.ts';

const AS_MACOS = '--import=data:text/javascript,Object.defineProperty(process,"platform",{value:"darwin"})';
const START = 'src/dev/local/main.ts';
const TIMEOUT_MS = 60_000;

/** Simulates a machine whose PATH has only the given scripts and a few basic shell tools. */
function aMachine(scripts: Readonly<Record<string, string>> = {}) {
  const folder = temporaryFolder();
  const bin = join(folder.path, 'bin');
  mkdirSync(bin);
  for (const name of ['bash', 'cat', 'mkdir']) symlinkSync(`/bin/${name}`, join(bin, name));
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(bin, name), `#!/bin/bash\n${script}\n`, { mode: 0o755 });
  const env = { PATH: bin, HOME: folder.path, NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE };
  const run = (program: string, ...args: string[]) =>
    spawnSync(program, args, { cwd: ROOT, env, encoding: 'utf8', timeout: TIMEOUT_MS });
  return {
    home: folder.path,
    run,
    node: (...args: string[]) => run(process.execPath, ...args),
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

test('outside Linux, npm start simulates the servers even if mysqld is installed, and refuses --fetch-mysql', () => {
  using mac = aMachine({ mysqld: 'echo "mysqld  Ver 9.7.0 for macos"' });
  const { status, stdout } = mac.node(AS_MACOS, START, '--once', '--speed', '10');
  assert.match(stdout, /^The MySQL servers are simulated, because real ones need Linux\.$/m);
  assert.equal(status, 0);
  const fetching = mac.node(AS_MACOS, START, '--once', '--fetch-mysql');
  assert.equal(fetching.status, 2);
  assert.match(fetching.stderr, /^--fetch-mysql: real servers need Linux.*\n$/);
});

test('without mysqld, the first lines of npm start say that the servers are simulated, and give the command for real ones', () => {
  using machine = aMachine();
  const { stdout } = machine.node(START, '--once', '--timeout', '1');
  assert.deepEqual(stdout.split('\n').slice(0, 2), [
    'The MySQL servers are simulated, because the PATH has no working mysqld and mysql.',
    'For real ones, run: npm start -- --fetch-mysql',
  ]);
});

test('outside Linux, npm run image fails and suggests docker build', () => {
  using mac = aMachine();
  const { status, stderr } = mac.node(
    AS_MACOS,
    'src/tools/build/local-image-command.ts',
    '--tag',
    'dev.local/mine:1',
  );
  assert.equal(status, 2);
  assert.match(stderr, /^npm run image needs Linux.* docker build --tag dev\.local\/mine:1 \.\n$/);
});

test('--fetch-mysql installs a tested MySQL from conda-forge only once, shows progress, and looks for mysqld in that folder', () => {
  assert.equal(FETCHED_VERSION, VERSIONS['8.4']);
  using machine = aMachine({ micromamba: 'echo "$*" >>"$HOME/asked"; echo Linking; mkdir -p "$4"' });
  const start = () => machine.node(START, '--once', '--json', '--fetch-mysql');
  const [first, second] = [start(), start()];
  const folder = `${machine.home}/.cache/mysql-operator/mysql-${FETCHED_VERSION}`;
  assert.equal(
    readFileSync(join(machine.home, 'asked'), 'utf8'),
    `create --yes --prefix ${folder} --override-channels --channel conda-forge mysql-server=${FETCHED_VERSION} mysql-client=${FETCHED_VERSION}\n`,
  );
  assert.match(first.stderr, /^fetching mysql-server.*\nLinking\n/);
  assert.equal(first.stdout, '');
  assert.ok(second.stderr.startsWith(`--fetch-mysql ${folder}/bin: there is no mysqld`), second.stderr);
});

test('--fetch-mysql says what to install when conda is missing, and cannot be combined with --model', () => {
  using machine = aMachine();
  const { status, stderr } = machine.node(START, '--once', '--fetch-mysql');
  assert.equal(status, 2);
  assert.match(stderr, /^this needs micromamba, mamba or conda.*install one.*\n.*--mysqld FOLDER.*\n$/);
  assert.match(machine.node(START, '--model', '--fetch-mysql').stderr, /exclude each other/);
});

test('kind.sh refuses to create a cluster when Docker has only two CPUs', () => {
  using runner = aMachine({
    curl: 'echo curl ran',
    docker: 'echo 2',
    kind: 'echo kind ran',
    kubectl: 'echo kubectl ran',
  });
  const { status, stdout, stderr } = runner.run('bash', 'test/env/kind.sh');
  assert.deepEqual([status, stdout], [1, '']);
  assert.match(stderr, /^Docker has 2 CPUs, .* needs 4: .*\n$/);
});

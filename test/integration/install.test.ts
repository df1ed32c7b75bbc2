/** Installs the npm package as a user would, and runs it with simulated servers. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { after, before, describe, test } from 'node:test';
import project from '../../package.json' with { type: 'json' };
import { PROGRAMS } from '../../src/tools/build/bundle.ts';
import { eventually } from '../support/eventually.ts';
import { temporaryFolder } from '../support/folder.ts';
import { installIn, runIn, USER_ENV } from '../support/installed.ts';

const MODEL = ['--model', '--speed', '20', '--port', '0', '--page-port', '0'];
/** Makes any Node report version 24, which is too old. */
const AS_NODE_24 =
  '--import=data:text/javascript,Object.defineProperty(process.versions,"node",{value:"24.21.0"})';

describe('the installed tarball', () => {
  const folder = temporaryFolder();
  const cwd = folder.path;
  const bin = join(cwd, 'node_modules/.bin/mysql-operator');
  const npx = (...args: readonly string[]): Promise<string> => runIn(cwd, 'npx', '--no', '--', ...args);
  let files: readonly string[];
  before(async () => {
    files = await installIn(cwd);
  });
  after(() => folder[Symbol.dispose]());

  test('the npm package contains both CRDs, and no tests, TypeScript or release archives', () => {
    assert.ok(files.includes('package/crds/mysql.yaml'));
    assert.ok(files.includes('package/crds/mysqldatabase.yaml'));
    assert.deepEqual(
      files.filter((file) => /\/test\/|\.(ts|tar|tgz|cache)$/.test(file)),
      [],
    );
  });

  for (const name of PROGRAMS)
    test(`the installed npm package has the image's program ${name}, which starts`, async () => {
      const program = `node_modules/mysql-operator/dist/package/${name}.js`;
      assert.notEqual(await runIn(cwd, process.execPath, program, '--help'), '');
    });

  test('the npm package has every file of docs/ that its README, guides and reference link to, and the changelog', () => {
    const linked = files
      .filter((file) => /^package\/(README|docs\/(user|reference)\/.+)\.md$/.test(file))
      .flatMap((page) => {
        const text = readFileSync(join(cwd, page.replace('package', 'node_modules/mysql-operator')), 'utf8');
        return Array.from(text.matchAll(/\]\(([\w./-]+\.\w+)[#)]/g), ([, to = '']) =>
          join(dirname(page), to),
        );
      })
      .filter((file) => /^package\/(docs\/|CHANGELOG)/.test(file));
    assert.ok(linked.includes('package/docs/security.md'));
    assert.deepEqual([...new Set(linked).difference(new Set(files))], []);
  });

  test('the installed npm package brings the sample Mysql to Ready with --once', async () => {
    const output = await npx('mysql-operator', '--once', ...MODEL);
    assert.equal(JSON.parse(output.trim().split('\n').at(-1) ?? '').ready, true);
  });

  test('the help of the installed mysql-operator command mentions npx only if npx started it, and an unknown option exits with 2', async () => {
    assert.match(await npx('mysql-operator', '--help'), /^npx mysql-operator \[options]/);
    assert.match(await runIn(cwd, bin, '--help'), /^mysql-operator \[options]/);
    await assert.rejects(runIn(cwd, bin, '--chek'), { code: 2 });
  });

  test("the npm package installs a kubectl-mysql that reports the project's version", async () => {
    assert.equal(await runIn(cwd, 'node_modules/.bin/kubectl-mysql', '--version'), `${project.version}\n`);
  });

  test('the installed mysql-operator command serves its status page, prints working commands, and cleans up on SIGTERM', async (context) => {
    const child = spawn('node', [bin, '--verbose', ...MODEL], {
      cwd,
      env: USER_ENV,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    context.after(() => child.kill('SIGKILL'));
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
    });
    const enqueue = (pattern: RegExp): Promise<string> =>
      eventually(`${pattern}`, 60, async () => pattern.exec(output)?.[1] ?? false);
    assert.match(await (await fetch(await enqueue(/See it live +(\S+)/))).text(), /<title>/);
    assert.ok(existsSync(resolve(cwd, await enqueue(/kubectl apply -f (\S+)/))));
    const resync = await enqueue(/Look at everything +(.+)/);
    assert.match(await runIn(cwd, 'sh', '-c', `PATH=$PATH:node_modules/.bin; ${resync}`), /resync ended/);
    child.kill('SIGTERM');
    assert.deepEqual(await once(child, 'exit'), [0, null]);
    assert.equal(existsSync(await enqueue(/KUBECONFIG=(\S+)/)), false);
  });

  test('on an older Node, the installed mysql-operator command fails with a message that asks for Node 26', () =>
    assert.rejects(runIn(cwd, 'node', AS_NODE_24, bin), {
      code: 1,
      stderr: /^mysql-operator needs Node 26 or later, not 24\.21\.0\. Get it from /,
    }));

  test('on an older Node, the installed kubectl plugin fails with a message that asks for Node 26', () =>
    assert.rejects(runIn(cwd, 'node', AS_NODE_24, 'node_modules/.bin/kubectl-mysql', 'status'), {
      code: 1,
      stderr: /^kubectl mysql needs Node 26 or later, not 24\.21\.0\. Get it from /,
    }));
});

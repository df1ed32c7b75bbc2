/** Runs the install step of `npm start` and `npm test` in a tiny project, with a script in place of npm. */
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import project from '../../package.json' with { type: 'json' };
import { temporaryFolder } from '../support/folder.ts';

const SCRIPT = 'src/tools/install-if-needed.js';
const RECORD = 'node_modules/.package-lock.json';
const PACKAGES = {
  'node_modules/app': { version: '1.0.0', integrity: 'sha512-a', dependencies: { inner: '1', shared: '1' } },
  'node_modules/app/node_modules/inner': { version: '1.0.0' },
  'node_modules/shared': { version: '1.0.0' },
  'node_modules/tool': { version: '1.0.0', optionalDependencies: { here: '1', elsewhere: '1' } },
  'node_modules/here': { version: '1.0.0', os: [process.platform], cpu: [process.arch] },
};
const LOCKED = {
  '': { dependencies: { app: '1' }, devDependencies: { tool: '1' } },
  'node_modules/elsewhere': { version: '1.0.0', os: [`!${process.platform}`] },
  ...PACKAGES,
};
const INSTALLS = 'rm -rf node_modules; cp -R complete/node_modules .; echo added';

/** Creates a project with current packages. Its `npm` records its arguments and runs the given commands. */
function aProject(npm = INSTALLS) {
  const folder = temporaryFolder();
  const at = (path: string) => join(folder.path, path);
  const write = (path: string, content: unknown) => {
    mkdirSync(dirname(at(path)), { recursive: true });
    writeFileSync(at(path), typeof content === 'string' ? content : JSON.stringify(content), { mode: 0o755 });
  };
  write('package.json', { engines: project.engines });
  write('package-lock.json', { packages: LOCKED });
  write('bin/npm', `#!/bin/sh\necho "$*" >>asked\n${npm}\n`);
  for (const root of ['.', 'complete']) {
    for (const path of Object.keys(PACKAGES)) write(`${root}/${path}/package.json`, {});
    write(`${root}/${RECORD}`, { packages: PACKAGES });
  }
  return {
    at,
    write,
    remove: (path: string) => rmSync(at(path), { recursive: true }),
    lock: (path: string, entry: object) =>
      write('package-lock.json', { packages: { ...LOCKED, [path]: entry } }),
    installs: () => (existsSync(at('asked')) ? readFileSync(at('asked'), 'utf8').trim().split('\n') : []),
    async run(node = '26.0.0') {
      const asNode = `--import=data:text/javascript,Object.defineProperty(process.versions,"node",{value:"${node}"})`;
      const child = spawn(process.execPath, [asNode, join(import.meta.dirname, '../..', SCRIPT)], {
        cwd: folder.path,
        env: { PATH: `${at('bin')}:${process.env.PATH}` },
      });
      const [stdout, stderr, [status]] = await Promise.all([
        text(child.stdout),
        text(child.stderr),
        once(child, 'exit'),
      ]);
      return { status, stdout, stderr };
    },
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

const SILENT = { status: 0, stdout: '', stderr: '' };

test('npm start and npm test both run the install step first', () => {
  assert.equal(project.scripts.prestart, `node ${SCRIPT}`);
  assert.equal(project.scripts.pretest, `node ${SCRIPT}`);
});

test('in a fresh clone, the install step runs npm ci once with all kinds of packages, and prints only to standard error', async () => {
  using clone = aProject();
  clone.remove('node_modules');
  const stderr = 'Installing the packages with npm ci, because none are installed.\nadded\n';
  assert.deepEqual(await clone.run(), { ...SILENT, stderr });
  assert.deepEqual(await clone.run(), SILENT);
  assert.match(clone.installs().join('\n'), /^ci --include=dev --include=optional .*$/);
});

const CHANGES: Record<string, [(clone: ReturnType<typeof aProject>) => void, string]> = {
  'the lockfile has another version of a nested package': [
    (clone) => clone.lock('node_modules/app/node_modules/inner', { version: '1.0.1' }),
    'inner differs from package-lock.json',
  ],
  'the lockfile has another checksum of a package': [
    (clone) => clone.lock('node_modules/app', { version: '1.0.0', integrity: 'sha512-b' }),
    'app differs from package-lock.json',
  ],
  'an install was interrupted': [(clone) => clone.remove(RECORD), 'the last install did not finish'],
  'a development package is missing': [(clone) => clone.remove('node_modules/tool'), 'tool is missing'],
  "this platform's optional package is missing": [
    (clone) => clone.remove('node_modules/here'),
    'here is missing',
  ],
};
for (const [situation, [change, reason]] of Object.entries(CHANGES))
  test(`the install step runs npm ci and says why when ${situation}`, async () => {
    using clone = aProject();
    change(clone);
    const stderr = `Installing the packages with npm ci, because ${reason}.\nadded\n`;
    assert.deepEqual(await clone.run(), { ...SILENT, stderr });
  });

test('the install step keeps added and linked packages, and names the links when another change needs an install', async () => {
  using clone = aProject();
  clone.remove('node_modules/app');
  clone.remove('node_modules/shared');
  clone.write('mine/package.json', {});
  clone.write('node_modules/extra/package.json', {});
  symlinkSync('../mine', clone.at('node_modules/app'));
  clone.write(RECORD, {
    packages: { ...PACKAGES, 'node_modules/app': { link: true }, 'node_modules/extra': {} },
  });
  assert.deepEqual(await clone.run(), SILENT);
  clone.remove('node_modules/tool');
  assert.match((await clone.run()).stderr, /To restore them: npm link app\n/);
});

test('the install step accepts a link to a current node_modules, and refuses to empty an outdated one', async () => {
  using clone = aProject();
  renameSync(clone.at('node_modules'), clone.at('shared'));
  symlinkSync('shared', clone.at('node_modules'));
  assert.deepEqual(await clone.run(), SILENT);
  clone.remove('shared/tool');
  const { status, stderr } = await clone.run();
  assert.match(stderr, /node_modules is a link/);
  assert.deepEqual([status, clone.installs()], [1, []]);
});

test('two install steps at once run npm ci only once, and a killed one does not block the next', async () => {
  using clone = aProject(`sleep 0.5; ${INSTALLS}`);
  clone.remove('node_modules');
  const statuses = (await Promise.all([clone.run(), clone.run()])).map(({ status }) => status);
  assert.deepEqual([statuses, clone.installs().length], [[0, 0], 1]);

  using killed = aProject();
  killed.remove('node_modules');
  const ended = spawn('true');
  await once(ended, 'exit');
  killed.write('.cache/install.pid', `${ended.pid}`);
  assert.match((await killed.run()).stderr, /^Installing/);
});

test('the install step fails with the way out when npm ci fails', async () => {
  using clone = aProject('echo offline >&2; exit 1');
  clone.remove('node_modules');
  const { status, stderr } = await clone.run();
  assert.match(stderr, /\noffline\nThe packages could not be installed\. .* again\.\n$/);
  assert.equal(status, 1);
});

test('the install step refuses an older Node even if the packages are current', async () => {
  using clone = aProject();
  assert.match((await clone.run('24.21.0')).stderr, /^This project needs Node 26 or later/);
});

test('the install step installs nothing on an unsupported Node or with an invalid lockfile, and says what is needed', async () => {
  using clone = aProject();
  clone.remove('node_modules');
  for (const node of ['18.20.0', '24.21.0', '25.9.0']) {
    const { status, stderr } = await clone.run(node);
    assert.ok(stderr.startsWith(`This project needs Node 26 or later, not ${node}.`), stderr);
    assert.equal(status, 1);
  }
  clone.write('package-lock.json', '<<<<<<< HEAD');
  assert.match((await clone.run()).stderr, /^package-lock\.json is missing or invalid/);
  assert.deepEqual(clone.installs(), []);
});

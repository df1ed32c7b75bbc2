/** Runs the documented installs from a clone, a tarball and a git URL with the oldest and the newest npm. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import project from '../../package.json' with { type: 'json' };
import { documented } from '../support/documented-commands.ts';
import { temporaryFolder } from '../support/folder.ts';
import { runIn, USER_ENV } from '../support/installed.ts';
import { requires } from '../support/requires.ts';
import { TEST_TOOLS } from '../support/tools.ts';

const ROOT = join(import.meta.dirname, '../..');
const TARBALL = `mysql-operator-${project.version}.tgz`;
/** The options that make a run quick, and keep it off the ports that others may use. */
const MODEL = '--model --speed 20 --port 0 --page-port 0';
const guide = (pattern: RegExp): string => documented('docs/user/local.md', pattern);
const PREPARE = guide(/^npm init /);
const GLOBAL = guide(/^npm install --global/);

/** Commits the files of the working tree to a new repository in `folder`, which stands in for the host. */
async function publishTo(folder: string): Promise<void> {
  await runIn(ROOT, 'git', 'init', '--quiet', folder);
  const git = (...args: readonly string[]) =>
    runIn(ROOT, 'git', `--git-dir=${join(folder, '.git')}`, `--work-tree=${ROOT}`, ...args);
  // A node_modules that is a link does not match a pattern for folders.
  writeFileSync(join(folder, '.git/info/exclude'), 'node_modules\n');
  await git('add', '--all');
  await git(
    '-c',
    'user.name=test',
    '-c',
    'user.email=test@example.com',
    'commit',
    '--quiet',
    '--message=test',
  );
}

const assertReady = (output: string): void =>
  assert.equal(JSON.parse(output.trim().split('\n').at(-1) ?? '').ready, true);

describe('the documented installs with npm', { concurrency: 2 }, () => {
  for (const [age, major] of [
    ['oldest', 11],
    ['newest', 12],
  ] as const) {
    const bin = join(TEST_TOOLS, `npm-${age}/bin`);
    describe(`npm ${major}`, { skip: requires(join(bin, 'node'), '--version'), concurrency: 1 }, () => {
      const work = temporaryFolder();
      const host = join(work.path, 'host');
      const clone = join(work.path, 'clone');
      const sh = async (cwd: string, script: string): Promise<string> => {
        const prefix = join(cwd, 'global');
        const env = {
          ...USER_ENV,
          PATH: [join(prefix, 'bin'), bin, USER_ENV.PATH].join(delimiter),
          npm_config_prefix: prefix,
          npm_config_audit: 'false',
        };
        return (await promisify(execFile)('sh', ['-ec', script], { cwd, env })).stdout;
      };
      const aFolderWithTarball = (name: string): string => {
        const folder = join(work.path, name);
        mkdirSync(folder);
        copyFileSync(join(clone, TARBALL), join(folder, TARBALL));
        return folder;
      };
      const assertWorks = async (folder: string, adapt = (command: string) => command): Promise<void> => {
        assertReady(await sh(folder, `${adapt(guide(/^npx mysql-operator/))} ${MODEL}`));
        assert.match(await sh(folder, adapt(guide(/^npx kubectl-mysql/))), /kubectl mysql/);
      };

      let started: string;
      before(async () => {
        assert.match(await sh(work.path, 'npm --version'), new RegExp(`^${major}\\.`));
        await publishTo(host);
        await runIn(work.path, 'git', 'clone', '--quiet', host, clone);
        started = await sh(clone, `${documented('README.md', /^npm start$/)} -- --once ${MODEL}`);
        await sh(clone, 'npm pack');
      });
      after(() => work[Symbol.dispose]());

      test(`with npm ${major}, npm start in a fresh clone brings the sample Mysql to Ready`, () =>
        assertReady(started));

      test(`npm ${major} installs the tarball, whose commands work`, async () => {
        const folder = aFolderWithTarball('tarball');
        await sh(folder, `${PREPARE}\n${guide(/^npm install \.\//)}`);
        await assertWorks(folder);
      });

      test(`npm ${major} installs from a git URL, and the commands work`, async () => {
        const folder = join(work.path, 'git');
        mkdirSync(folder);
        const install = guide(/^npm install .*git\+https:/).replace(/https:\S+/, () => `file://${host}`);
        await sh(folder, `${PREPARE}\n${install}`);
        await assertWorks(folder);
      });

      test(`npm ${major} installs the tarball globally, and the commands work`, async () => {
        const folder = aFolderWithTarball('everywhere');
        await sh(folder, GLOBAL);
        await assertWorks(folder, (command) => command.replace('npx ', ''));
      });

      test(`the commands work after npm ${major} has installed the tarball without running any script`, async () => {
        const folder = aFolderWithTarball("a user's $folder");
        await sh(folder, `${GLOBAL} --ignore-scripts`);
        await assertWorks(folder, (command) => command.replace('npx ', ''));
      });
    });
  }
});

/** Checks the GitHub workflows as far as that is possible without GitHub, where alone they can run. */

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { copyFileSync, existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import project from '../../package.json' with { type: 'json' };
import { ROWS, withoutRepeats } from '../plan/table.ts';
import { shardOf, stepsFor } from '../steps.ts';
import { temporaryFolder } from '../support/folder.ts';
import { requires } from '../support/requires.ts';

const run = promisify(execFile);
const ACTIONLINT = process.env.ACTIONLINT ?? 'actionlint';
const withoutActionlint = requires(ACTIONLINT, '-version');
const cwd = fileURLToPath(new URL('../..', import.meta.url));
const text = globSync(`${cwd}.github/workflows/*.yaml`)
  .map((file) => readFileSync(file, 'utf8'))
  .join('\n');
const workflow = (name: string) => parse(readFileSync(`${cwd}.github/workflows/${name}.yaml`, 'utf8'));

describe('the workflows', () => {
  test('the GitHub workflows pass actionlint, and their scripts pass shellcheck where it is installed', {
    skip: withoutActionlint,
  }, async () => {
    const { stdout } = await run(ACTIONLINT, ['-no-color'], { cwd }).catch((error) => error);
    assert.equal(stdout, '');
  });

  test('the GitHub workflows pin each action to a commit, because a tag can be moved', () => {
    const actions = Array.from(text.matchAll(/uses: ([^.\s]\S+)/g), ([, action = '']) => action);
    assert.ok(actions.length > 0);
    assert.deepEqual(
      actions.filter((action) => !/@[0-9a-f]{40}$/.test(action)),
      [],
    );
  });

  test('the scheduled GitHub workflow runs every step of test:all, with at most two steps in a job', () => {
    const steps = stepsFor(withoutRepeats(ROWS), { servers: [], images: [], cluster: [] }, 'full');
    const shards: readonly number[] = workflow('schedule').jobs.full.strategy.matrix.shard;
    const shares = shards.map((shard) => shardOf(steps, shard, shards.length));
    assert.deepEqual(new Set(shares.flat()), new Set(steps));
    assert.ok(
      shares.every(({ length }) => length <= 2),
      'add a shard to schedule.yaml',
    );
  });

  test('GitHub runs the gate for a pull request, and everything each night and before a release', () => {
    const [gate, full, release] = ['test', 'schedule', 'release'].map(workflow);
    assert.ok('pull_request' in gate.on);
    assert.match(gate.jobs.gate.steps.at(-1).run, / \.ci\/run$/);
    assert.match(full.on.schedule[0].cron, /^\d+ \d+ \* \* \*$/);
    assert.match(full.jobs.full.steps.at(-1).run, / \.ci\/run --full --shard /);
    assert.ok('workflow_call' in full.on);
    assert.equal(release.jobs[release.jobs.release.needs].uses, './.github/workflows/schedule.yaml');
  });

  test('on kind, the gate runs on the official images mysql:8.4 and mysql:9.7, which kind.sh pulls', async () => {
    const { stdout } = await run(process.execPath, ['test/all.ts', '--core', '--only=cluster', '--list'], {
      cwd,
    });
    const images = stdout.match(/(?<= )mysql:\S+/g) ?? [];
    assert.deepEqual(images, ['mysql:8.4', 'mysql:9.7']);
    assert.ok(readFileSync(`${cwd}test/env/kind.sh`, 'utf8').includes(`for image in ${images.join(' ')} `));
  });

  test("the release workflow links its notes to the tag's own docs, with absolute URLs", async () => {
    const { jobs } = parse(readFileSync(`${cwd}.github/workflows/release.yaml`, 'utf8'));
    const step = jobs.release.steps.find(({ run }: { run?: string }) => run?.includes('>notes.md'));
    using folder = temporaryFolder();
    copyFileSync(`${cwd}CHANGELOG.md`, join(folder.path, 'CHANGELOG.md'));
    const env = {
      PATH: process.env.PATH,
      GITHUB_ENV: 'variables',
      GITHUB_REF_NAME: `v${project.version}`,
      GITHUB_REPOSITORY: 'Example/mysql-operator',
      GITHUB_SERVER_URL: 'https://github.example',
    };
    await run('bash', ['-ec', step.run], { cwd: folder.path, env });
    const notes = readFileSync(join(folder.path, 'notes.md'), 'utf8');
    const links = Array.from(notes.matchAll(/\]\(([^)]+)\)/g), ([, link = '']) => link);
    assert.deepEqual(
      links.filter((link) => !URL.canParse(link)),
      [],
    );
    const tree = `https://github.example/Example/mysql-operator/blob/v${project.version}/`;
    const files = links.filter((link) => link.startsWith(tree)).map((link) => link.replace(/#.*/, ''));
    assert.ok(files.length > 0);
    for (const file of files) assert.ok(existsSync(file.replace(tree, cwd)), file);
  });

  test('the GitHub workflows call only npm scripts that exist in package.json', () => {
    const called = Array.from(text.matchAll(/npm run (\S+)/g), ([, name = '']) => name);
    assert.deepEqual(
      called.filter((name) => !(name in project.scripts)),
      [],
    );
  });
});

/** Finds the installed servers and runs steps, for `test:all` and `test:changed`. */

import { fork } from 'node:child_process';
import { addAbortListener, once } from 'node:events';
import { globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import project from '../package.json' with { type: 'json' };
import { installationIn } from '../src/dev/fakes/processes/index.ts';
import { compareVersions } from '../src/mysql/dialect-for-version.ts';
import { Misused } from '../src/tools/script-cli-runner.ts';
import { buildImage, WORK } from './e2e/support/operator.ts';
import { RECORD } from './full-run.ts';
import { commitIn } from './plan/git.ts';
import { type Result, Results } from './results.ts';
import { nameOf, type Server, type Step } from './steps.ts';
import { ROOT, TOOL_IS_MISSING } from './support/run-files.ts';
import { logTime, machineCpuSeconds } from './support/time-log.ts';
import { TEST_TOOLS } from './support/tools.ts';

/**
 * Returns the folders of the servers that test/env/mysql.sh has installed. MySQL 5.7 is left out, because the
 * only test that needs it finds it itself.
 */
export const installedServers = (): string[] => globSync(`${TEST_TOOLS}/[89]*/bin/mysqld`).map(dirname);

export function serversIn(folders: readonly string[]): Server[] {
  return folders
    .map((folder) => {
      const version = installationIn(folder)?.version;
      if (!version)
        throw new Misused(`${folder} has no mysqld that runs: correct --mysqld, or run test/env/mysql.sh`);
      return { folder, version };
    })
    .sort((a, b) => compareVersions(a.version, b.version));
}

/** Opens the results in a folder below the root, for the current commit. */
export const resultsIn = (folder: string): Results => new Results(join(ROOT, folder), commitIn(ROOT, RECORD));

/** Runs the steps in order and records their results. Returns whether a signal has interrupted them. */
export async function runSteps(
  steps: readonly Step[],
  results: Results,
  image: string | undefined,
): Promise<boolean> {
  process.env.PATH += `:${TEST_TOOLS}/tools/bin`;
  const interrupted = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM']) process.on(name, () => interrupted.abort());
  let built = image;
  for (const step of steps) {
    if (interrupted.signal.aborted) break;
    console.log(`\n=== ${nameOf(step)}`);
    const [began, cpuBefore] = [performance.now(), machineCpuSeconds()];
    results.record(step, { outcome: 'unfinished', seconds: 0, missing: [] });
    // All suites share one operator image, so that Knative need not roll out new revisions for each.
    if (step.needs === 'cluster') built ??= buildImage(WORK);
    const args = [...(step.args ?? []), ...(step.needs === 'cluster' ? [`--image=${built}`] : [])];
    const env = { ...step.env, TEST_CHECKPOINT: results.checkpointOf(step) };
    const ended = await run({ ...step, args, env }, interrupted.signal);
    const seconds = (performance.now() - began) / 1_000;
    results.record(step, { ...ended, seconds });
    logTime(process.env.TEST_TIMES, {
      kind: 'step',
      name: nameOf(step, 'abridged'),
      outcome: ended.outcome,
      seconds: Math.round(seconds),
      cpuSeconds: Math.round(machineCpuSeconds() - cpuBefore),
    });
  }
  return interrupted.signal.aborted;
}

async function run(
  { script, args = [], env }: Step,
  interrupted: AbortSignal,
): Promise<Omit<Result, 'seconds' | 'commits'>> {
  const [, file = '', ...own] = project.scripts[script].split(' ');
  const child = fork(file, [...own, ...args], { cwd: ROOT, env: { ...process.env, ...env } });
  using _ = addAbortListener(interrupted, () => child.kill());
  let told: Pick<Result, 'missing' | 'failed'> = { missing: [] };
  child.on('message', (message: typeof told) => {
    told = message;
  });
  const [code] = await once(child, 'close');
  if (code === TOOL_IS_MISSING || interrupted.aborted) return { outcome: 'unfinished', ...told };
  return { outcome: code === 0 ? 'passed' : 'failed', ...told };
}

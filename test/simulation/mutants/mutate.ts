/**
 * Applies mutations one at a time to a temporary copy of the project, and runs tests there. The project
 * itself is not touched.
 */
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { scaled } from '../../support/eventually.ts';
import type { Guard } from './areas/guard.ts';

/**
 * An entry in a mutant's list of tests (`killers`) that begins with this prefix names simulated fault
 * scenarios, as `plans WORKLOADS KINDS`, instead of a test file.
 */
export const SCENARIOS = 'plans ';
/** The timeout of a test run in milliseconds, so that a mutant that makes its tests hang is caught too. */
const DEADLINE = 60_000;

/** Returns the source with the mutation applied. Throws unless the text to replace occurs exactly once. */
export function without({ name, file, find, replace }: Guard, source: string): string {
  const count = source.split(find).length - 1;
  if (count !== 1) throw new Error(`${name}: its text stands ${count} times in ${file}, not once`);
  return source.replace(find, () => replace);
}

export class Copy implements Disposable {
  readonly #root: string;
  readonly folder: string;

  /** Copies all files that git tracks or would add to a temporary folder. */
  constructor(root: string) {
    this.#root = root;
    this.folder = mkdtempSync(join(tmpdir(), 'mutant-'));
    const listed = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
    for (const file of execFileSync('git', listed, { cwd: root, encoding: 'utf8' }).split('\0')) {
      if (file === '') continue;
      mkdirSync(dirname(join(this.folder, file)), { recursive: true });
      cpSync(join(root, file), join(this.folder, file));
    }
    symlinkSync(join(root, 'node_modules'), join(this.folder, 'node_modules'));
  }

  /**
   * Runs the test file or scenarios `killer` in the temporary copy of the project, and returns whether they
   * pass. `guard` supplies the title filter and the MySQL version.
   */
  async passes(killer: string, guard: Guard): Promise<boolean> {
    return (await this.#run(killer, guard)) === 0;
  }

  /**
   * Removes the safety check `guard` from the temporary copy, and returns whether the test file or scenarios
   * `killer` then fail.
   */
  async fails(killer: string, guard: Guard): Promise<boolean> {
    using _ = this.remove(guard);
    return !(await this.passes(killer, guard));
  }

  /** Applies the mutation to the copy. Disposing of the result restores the file. */
  remove(guard: Guard): Disposable {
    const file = join(this.folder, guard.file);
    const source = readFileSync(join(this.#root, guard.file), 'utf8');
    writeFileSync(file, without(guard, source));
    return { [Symbol.dispose]: () => writeFileSync(file, source) };
  }

  #run(killer: string, { testPattern, isForOlderServer }: Guard): Promise<number> {
    const [, only, kinds] = killer.startsWith(SCENARIOS) ? killer.split(' ') : [];
    const hasServers = killer.startsWith('test/mysqld/');
    const timeScale = Math.ceil(scaled(hasServers ? 10 : 1));
    const filter = testPattern ? [`--test-name-pattern=${testPattern}`] : [];
    // A test file also runs without --test, which saves starting a second process for each run.
    const runner = hasServers ? ['--test'] : [];
    const args =
      only && kinds
        ? ['test/simulation/runner/main.ts', '--threads', '1', '--only', only, '--kinds', kinds]
        : [...runner, '--test-reporter=tap', `--test-timeout=${20_000 * timeScale}`, ...filter, killer];
    // Drop NODE_TEST_CONTEXT, or a nested test runner would report to the outer one.
    const { NODE_TEST_CONTEXT: _, ...env } = process.env;
    if (isForOlderServer && env.MYSQLD_BEFORE_DIR) env.MYSQLD_DIR = env.MYSQLD_BEFORE_DIR;
    const child = spawn(process.execPath, args, {
      cwd: this.folder,
      // Node.js validates its compile cache against the source, so only the mutated file is compiled again.
      env: { ...env, NODE_COMPILE_CACHE: join(this.folder, '.cache/compiled') },
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: DEADLINE * timeScale,
    });
    // The first failed test decides the run. A file with real servers goes on, so that it stops them.
    createInterface(child.stdout).on('line', (line) => {
      if (!hasServers && /^ *not ok /.test(line)) child.kill();
    });
    return new Promise((resolve, reject) => {
      child.once('error', reject);
      child.once('close', (code) => resolve(code ?? 1));
    });
  }

  [Symbol.dispose](): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}

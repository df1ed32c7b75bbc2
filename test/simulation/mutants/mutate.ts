/** A copy of the project in which guards are taken away, one at a time, and what its tests say of it. The project itself is not touched. */
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { scaled } from '../../support/eventually.ts';
import type { Guard } from './areas/guard.ts';

/** Begins a killer that is a choice of scenarios: `plans WORKLOADS KINDS`. */
export const SCENARIOS = 'plans ';
/** Milliseconds: a mutant that makes its tests hang is found too. */
const DEADLINE = 60_000;

/** The source without the guard. Throws when the guard does not stand there exactly once. */
export function without({ name, file, find, replace }: Guard, source: string): string {
  const count = source.split(find).length - 1;
  if (count !== 1) throw new Error(`${name}: its text stands ${count} times in ${file}, not once`);
  return source.replace(find, () => replace);
}

export class Copy implements Disposable {
  readonly #root: string;
  readonly folder: string;

  /** Of all files that git knows or would add. */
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

  /** Whether the killer passes on the copy as it is. `guard` says how it is run. */
  async passes(killer: string, guard: Guard): Promise<boolean> {
    return (await this.#run(killer, guard)) === 0;
  }

  /** Whether the killer fails while the guard is away. */
  async fails(killer: string, guard: Guard): Promise<boolean> {
    using _ = this.remove(guard);
    return !(await this.passes(killer, guard));
  }

  /** Takes the guard away. It comes back when the result is disposed of. */
  remove(guard: Guard): Disposable {
    const file = join(this.folder, guard.file);
    const source = readFileSync(join(this.#root, guard.file), 'utf8');
    writeFileSync(file, without(guard, source));
    return { [Symbol.dispose]: () => writeFileSync(file, source) };
  }

  #run(killer: string, { testPattern, isForOlderServer }: Guard): Promise<number> {
    const [, only, kinds] = killer.startsWith(SCENARIOS) ? killer.split(' ') : [];
    const timeScale = Math.ceil(scaled(killer.startsWith('test/mysqld/') ? 10 : 1));
    const filter = testPattern ? [`--test-name-pattern=${testPattern}`] : [];
    const args =
      only && kinds
        ? ['test/simulation/runner/main.ts', '--threads', '1', '--only', only, '--kinds', kinds]
        : ['--test', `--test-timeout=${20_000 * timeScale}`, ...filter, killer];
    // a test runner inside a test runner would report to the outer one
    const { NODE_TEST_CONTEXT: _, ...env } = process.env;
    if (isForOlderServer && env.MYSQLD_BEFORE_DIR) env.MYSQLD_DIR = env.MYSQLD_BEFORE_DIR;
    const child = spawn(process.execPath, args, {
      cwd: this.folder,
      // Node checks each entry against its source, so only the mutated file is compiled again
      env: { ...env, NODE_COMPILE_CACHE: join(this.folder, '.cache/compiled') },
      stdio: 'ignore',
      timeout: DEADLINE * timeScale,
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

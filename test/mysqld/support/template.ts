/**
 * Shares data directories among the processes of a test run, because each takes seconds to create. The test
 * runner chooses their folder and removes it.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';

/**
 * Copies a data directory. Most of a new one is zeros, which cost nothing as the holes of sparse files.
 * `sparse` is the option of cp: `always` makes holes, and `auto` only keeps those of the original.
 */
export async function copyData(from: string, to: string, sparse: 'always' | 'auto' = 'auto'): Promise<void> {
  await promisify(execFile)('cp', ['-RT', '--preserve=mode', `--sparse=${sparse}`, from, to]);
}

/**
 * Returns the shared data directory for `recipe`, and calls `make` if there is none yet. `recipe` must hold
 * everything that the directory depends on, except the source code. Callers must not change the directory.
 */
export async function sharedTemplate(recipe: unknown, make: () => Promise<string>): Promise<string> {
  const folder = process.env.TEST_TEMPLATES;
  if (!folder) return make();
  const template = join(folder, createHash('sha256').update(JSON.stringify(recipe)).digest('hex'));
  if (existsSync(template)) return template;
  const whole = await mkdtemp(`${template}-`);
  await copyData(await make(), whole, 'always');
  await rename(whole, template).catch((error: unknown) => {
    // The rename may fail because another process has created the template first.
    if (!existsSync(template)) throw error;
  });
  return template;
}

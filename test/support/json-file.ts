/** Writes JSON files that are committed, in the form that the linter expects. */
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './run-files.ts';

/** Writes the value into a file, whose path is relative to the root. */
export function writeJson(path: string, value: unknown): void {
  writeFileSync(join(ROOT, path), JSON.stringify(value));
  execFileSync(join(ROOT, 'node_modules/.bin/biome'), ['format', '--write', path], { cwd: ROOT });
}

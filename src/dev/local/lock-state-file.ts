/** Locks the `--data` file, because two runs on the same file would overwrite each other's changes. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { COMMAND } from './command-names-for-help.ts';
import { isRunning } from './is-process-running.ts';

/**
 * Locks the file and returns a function that unlocks it. If another process holds the lock, throws an Error
 * with that process's id.
 */
export function lock(file: string): () => void {
  const path = `${file}.lock`;
  const holder = Number(readIfThere(path));
  // A run that was killed leaves its lock file behind, so check that the holder still runs.
  if (holder && holder !== process.pid && isRunning(holder))
    throw new Error(`${file} is in use by another ${COMMAND}, process ${holder}`);
  writeFileSync(path, `${process.pid}`);
  return () => rmSync(path, { force: true });
}

function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Two runs on the same file would undo each other's work: the first one locks it. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { COMMAND } from './invocation.ts';
import { isRunning } from './running.ts';

/** Returns what unlocks it. Throws an Error that names the process that has it. */
export function lock(file: string): () => void {
  const path = `${file}.lock`;
  const holder = Number(readIfThere(path));
  // a run that was killed leaves its lock behind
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

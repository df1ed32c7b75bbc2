/**
 * Small files of the mounts and the run folder. They are on the node, so reading them does not block. The data volume may hang: use
 * node:fs/promises there, in the background.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from '../tasks/task.ts';

/** Undefined: there is no such file. */
export function readText(folder: string, name: string): string | undefined {
  const path = `${folder}/${name}`;
  try {
    // many are absent for good, and an exception in each tick costs more than this check
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Without line breaks at the end, as the scripts read a password. Empty when there is no such file. */
export const readLine = (folder: string, name: string): string =>
  readText(folder, name)?.replace(/\n+$/, '') ?? '';

/** A reader never finds half of it. */
export function replaceFile(path: string, content: string | Buffer): void {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/** The run folder outlives a crash of the node, which may leave zeros in a file. That must not end every later agent. */
function parsed<Value>(text: string | undefined): Value | undefined {
  try {
    return text ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

export function rememberedIn(run: string): Context['remembered'] {
  const folder = join(run, 'agent');
  mkdirSync(folder, { recursive: true });
  return <Value>(name: string) => {
    let text = readText(folder, name);
    let isStored = true;
    return {
      get: (): Value | undefined => parsed(text),
      set(value: Value | undefined): void {
        const next = value === undefined ? undefined : JSON.stringify(value);
        const isNew = next !== text;
        if (!isNew && isStored) return;
        [text, isStored] = [next, false];
        const path = join(folder, name);
        try {
          if (next === undefined) rmSync(path, { force: true });
          else replaceFile(path, next);
          isStored = true;
        } catch (error) {
          // on a node whose disk is full, the task must go on, and a new agent must not find the value before
          rmSync(path, { force: true });
          if (isNew) throw error;
        }
      },
    };
  };
}

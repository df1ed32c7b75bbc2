/**
 * Reads and writes small files in the ConfigMap and Secret mounts and in /var/run/mysqld. These are local to
 * the node, so synchronous calls return at once. The data volume may hang: use node:fs/promises there, in the
 * background.
 */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Context } from '../tasks/task-types.ts';

/** Returns the content of a file, or undefined if it does not exist. */
export function readText(folder: string, name: string): string | undefined {
  const path = `${folder}/${name}`;
  try {
    // Check for the file first. Many optional files are polled every second and never exist, and an exception
    // would cost more than this check.
    return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/**
 * Returns a file's content without trailing line breaks, which is how the shell scripts read a password.
 * Returns an empty string if the file does not exist.
 */
export const readLine = (folder: string, name: string): string =>
  readText(folder, name)?.replace(/\n+$/, '') ?? '';

/** Replaces a file atomically, so that a reader never sees partial content. */
export function replaceFile(path: string, content: string | Buffer): void {
  writeFileSync(`${path}.new`, content, { mode: 0o600 });
  renameSync(`${path}.new`, path);
}

/**
 * Parses one of the agent's state files as JSON, and returns undefined if it is missing or corrupt. A node
 * crash may leave the file filled with zeros, which must not put the agent into a crash loop.
 */
function parsed<Value>(text: string | undefined): Value | undefined {
  try {
    return text ? JSON.parse(text) : undefined;
  } catch {
    return undefined;
  }
}

export function fileBackedStateIn(run: string): Context['remembered'] {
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
        text = next;
        isStored = false;
        const path = join(folder, name);
        try {
          if (next === undefined) rmSync(path, { force: true });
          else replaceFile(path, next);
          isStored = true;
        } catch (error) {
          // The node's disk may be full. Remove the file so that a new agent does not read the stale value,
          // and throw only once for each value so that the task can continue.
          rmSync(path, { force: true });
          if (isNew) throw error;
        }
      },
    };
  };
}

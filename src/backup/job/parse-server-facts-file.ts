/**
 * Parses the `KEY=VALUE` file in which a Job's script describes a server: clone.sh describes its copy, and
 * facts.sh the server that is to open a backup.
 */
import { readFile } from 'node:fs/promises';
import { Permanent } from '../../errors.ts';

export type ServerFacts = ReadonlyMap<string, string>;

/** Reads the facts file. Throws Permanent if no earlier container of the pod has written it. */
export async function readFacts(file: string): Promise<ServerFacts> {
  const text = await readFile(file, 'utf8').catch((cause: unknown) => {
    throw new Permanent(`${file} cannot be read: did the container before this one do its work?`, { cause });
  });
  const lines = text.split('\n').filter((line) => line.includes('='));
  return new Map(lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]));
}

export function factOf(facts: ServerFacts, key: string): string {
  const value = facts.get(key);
  if (value === undefined) throw new Permanent(`the facts about the server have no ${key}`);
  return value;
}

const VARIABLE = 'VAR_';

/** Returns the server variables that are fixed when a data directory is initialized. */
export const initOnlyVariablesIn = (facts: ServerFacts): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...facts]
      .filter(([key]) => key.startsWith(VARIABLE))
      .map(([key, value]) => [key.slice(VARIABLE.length), value]),
  );

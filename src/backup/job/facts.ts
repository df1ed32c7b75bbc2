/** What the scripts of a Job tell about a server, in lines `KEY=VALUE`: of the copy that clone.sh made, or of the one that facts.sh asked. */
import { readFile } from 'node:fs/promises';
import { Permanent } from '../../errors.ts';

export type Facts = ReadonlyMap<string, string>;

/** Throws Permanent when a container before this one has not written the file. */
export async function readFacts(file: string): Promise<Facts> {
  const text = await readFile(file, 'utf8').catch((cause: unknown) => {
    throw new Permanent(`${file} cannot be read: did the container before this one do its work?`, { cause });
  });
  const lines = text.split('\n').filter((line) => line.includes('='));
  return new Map(lines.map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]));
}

export function factOf(facts: Facts, key: string): string {
  const value = facts.get(key);
  if (value === undefined) throw new Permanent(`the facts about the server have no ${key}`);
  return value;
}

const VARIABLE = 'VAR_';

/** The variables that are fixed when a data directory is made. */
export const fixedIn = (facts: Facts): Readonly<Record<string, string>> =>
  Object.fromEntries(
    [...facts]
      .filter(([key]) => key.startsWith(VARIABLE))
      .map(([key, value]) => [key.slice(VARIABLE.length), value]),
  );

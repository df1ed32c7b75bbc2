/** Finds and runs the programs that test/env/apps.sh has downloaded. */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { promisify } from 'node:util';
import { missing } from '../support/requires.ts';
import { TEST_TOOLS } from '../support/tools.ts';

export const fetched = (path: string): string => resolve(TEST_TOOLS, 'apps', path);

/** Returns the reason to skip a test if one of these applications is not downloaded, or else false. */
export function notFetched(...names: readonly string[]): string | false {
  const absent = names.find((name) => !existsSync(fetched(`${name}/.fetched`)));
  return absent !== undefined && missing(`${absent} (test/env/apps.sh)`);
}

/** Options for a short-lived JVM, which ends before its optimising compiler would pay off. */
export const QUICK_JVM: readonly string[] = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

/** Runs a program and returns its stdout. If the program fails, the error includes its stderr. */
export async function run(
  program: string,
  args: readonly string[],
  env: NodeJS.ProcessEnv,
  input?: Buffer,
): Promise<Buffer> {
  const running = promisify(execFile)(program, args, {
    env: { ...process.env, ...env },
    encoding: 'buffer',
    timeout: 300_000,
  });
  // Write errors are ignored, because a program that stops reading its input explains why on stderr.
  running.child.stdin?.on('error', () => undefined).end(input);
  return (await running).stdout;
}

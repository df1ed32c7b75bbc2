/** Runs `kubectl mysql` from the bundle that test/run.ts has built, or else from its source. */
import assert from 'node:assert/strict';
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer, text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';

const MAIN = process.env.TEST_PLUGIN ?? fileURLToPath(new URL('../../src/plugin/main.ts', import.meta.url));

/** Writes an executable `kubectl-mysql` into `folder`, where kubectl finds it if that is on the PATH. */
export const installPlugin = (folder: string): void =>
  writeFileSync(join(folder, 'kubectl-mysql'), `#!/bin/sh\nexec '${process.execPath}' '${MAIN}' "$@"\n`, {
    mode: 0o755,
  });

export const dumpFixture = (name: string): string =>
  fileURLToPath(new URL(`fixtures/dumps/${name}.sql`, import.meta.url));

export interface Outcome {
  readonly code: number | null;
  readonly stdout: Buffer;
  /** The end of the plugin's standard output, followed by its standard error. */
  readonly said: string;
}

export interface PluginRun extends Promise<Outcome> {
  readonly child: ChildProcessWithoutNullStreams;
}

/** Runs the kubectl plugin. If `input` is not given, its standard input stays open. */
export function runPlugin(args: readonly string[], input?: string | Buffer, timeout = 300_000): PluginRun {
  const child = spawn(process.execPath, [MAIN, ...args], { timeout });
  child.stdin.on('error', () => undefined);
  if (input !== undefined) child.stdin.end(input);
  const outcome = Promise.all([once(child, 'close'), buffer(child.stdout), text(child.stderr)]).then(
    ([[code], stdout, stderr]) => ({
      code,
      stdout,
      said: stdout.subarray(-10_000) + stderr,
    }),
  );
  return Object.assign(outcome, { child });
}

export async function exits(code: number, run: Promise<Outcome>, said = /./): Promise<Outcome> {
  const outcome = await run;
  assert.equal(outcome.code, code, outcome.said);
  assert.match(outcome.said, said);
  return outcome;
}

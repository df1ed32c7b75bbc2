/** Runs test files, each once. Prints a line with the time of each file, and every failure. */
import { join, relative } from 'node:path';
import { run } from 'node:test';
import type { TestEvent } from 'node:test/reporters';
import { inspect } from 'node:util';
import { truncateText } from '../../src/util/truncate-text.ts';
import { takeCheckpoint } from './checkpoint.ts';
import { idleCoresDuring } from './idle-cores.ts';
import { neededBy } from './requires.ts';
import { logTime } from './time-log.ts';

export const ROOT = join(import.meta.dirname, '../..');
const TOGETHER = join(import.meta.dirname, 'together.ts');

/** How much of each error the final summary repeats, because a CI may show only the end of a long log. */
const ERROR_CHARACTERS = 600;

/** A short file is started beyond the usual number if this many cores were idle for this long. */
const GAP = { cores: 0.5, milliseconds: 3_000 };

/** The test files of one process. Files in a list share it, so their modules are loaded only once. */
type Files = string | readonly string[];

export interface Run {
  readonly files: readonly Files[];
  readonly concurrency: number;
  /** Accepts the files at the end of the list that may run in one more process while the cores are idle. */
  readonly isShort?: (file: string) => boolean;
  /** Returns the pattern of the titles to run in a file. It does not apply to files that share a process. */
  readonly patternOf?: (file: string) => string | undefined;
  /** The timeout of each test, in milliseconds. */
  readonly timeout?: number;
  /** Prints a line for each test, besides that for each file. */
  readonly isVerbose?: boolean;
  /** Returns the variables in which a file's environment differs from that of this process. */
  readonly variablesOf?: (file: string) => NodeJS.ProcessEnv;
  readonly onFileEnd?: (file: string, milliseconds: number) => void;
}

export interface Tally {
  passed: number;
  skipped: number;
  /** The number of files that were skipped because they passed before the run was resumed. */
  readonly resumed?: number;
  readonly failed: string[];
  /** The missing tools that caused tests to be skipped. */
  readonly missing: Set<string>;
}

const emptyTally = (): Tally => ({ passed: 0, skipped: 0, failed: [], missing: new Set() });

const seconds = (milliseconds: number): string => `${(milliseconds / 1_000).toFixed(1).padStart(6)} s`;

/** Runs the test files. SIGINT or SIGTERM ends the run with a failure, so that the caller can clean up. */
export async function runFiles(options: Run): Promise<Tally> {
  // Without a shared compile cache, each process would strip the types of the same modules again.
  process.env.NODE_COMPILE_CACHE ??= join(ROOT, '.cache/compiled');
  const interrupted = new AbortController();
  const interrupt = (): void => interrupted.abort();
  process.once('SIGINT', interrupt).once('SIGTERM', interrupt);
  const checkpoint = takeCheckpoint();
  const waiting = options.files.filter((files) => !checkpoint.passed.has(`${files}`));
  const total = { ...emptyTally(), resumed: options.files.length - waiting.length };
  async function work(queue: Iterable<Files> | AsyncIterable<Files>): Promise<void> {
    for await (const next of queue) {
      const { passed, skipped, failed, missing } = await runProcess(next, options, interrupted.signal);
      if (passed > 0 && failed.length + missing.size === 0 && !interrupted.signal.aborted)
        checkpoint.add(`${next}`);
      total.passed += passed;
      total.skipped += skipped;
      total.failed.push(...failed);
      total.missing = total.missing.union(missing);
    }
  }
  const queues = Array.from({ length: options.concurrency }, () => fromFront(waiting, interrupted.signal));
  await Promise.all([...queues, intoGaps(waiting, options, interrupted.signal)].map(work));
  process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  if (interrupted.signal.aborted) total.failed.push('the run was interrupted');
  return total;
}

function* fromFront(waiting: Files[], signal: AbortSignal): Iterable<Files> {
  while (waiting.length > 0 && !signal.aborted) yield* waiting.splice(0, 1);
}

/**
 * Takes a short file from the end of the list whenever the running ones leave cores idle, as when all wait
 * for elections. One more process all the time would slow down tests that have deadlines.
 */
async function* intoGaps(waiting: Files[], { isShort }: Run, signal: AbortSignal): AsyncIterable<Files> {
  const hasShort = () => waiting.length > 0 && !signal.aborted && isShort?.(`${waiting.at(-1)}`);
  while (hasShort())
    if ((await idleCoresDuring(GAP.milliseconds)) >= GAP.cores && hasShort()) yield* waiting.splice(-1);
}

async function runProcess(
  files: Files,
  { patternOf, timeout, isVerbose = false, variablesOf, onFileEnd }: Run,
  signal: AbortSignal,
): Promise<Tally> {
  const tally = emptyTally();
  // TEST_TIMES is left out, so that a test runner that is started by a test logs nothing.
  const { TEST_TIMES, ...env } = { ...process.env, ...(typeof files === 'string' && variablesOf?.(files)) };
  const pattern = patternOf?.(`${files}`);
  const events = run({
    ...(typeof files === 'string' ? { files: [files] } : { files: [TOGETHER], argv: files }),
    cwd: ROOT,
    env,
    signal,
    ...(timeout && { timeout }),
    ...(pattern && { testNamePatterns: pattern }),
  });
  const unfinished = new Set(typeof files === 'string' ? [] : files);
  for await (const event of events) {
    note(event, files, tally, isVerbose);
    const end = endOfFile(event, files);
    if (!end) continue;
    unfinished.delete(end.file);
    onFileEnd?.(end.file, end.milliseconds);
    logTime(TEST_TIMES, {
      kind: 'file',
      name: end.file,
      outcome: end.hasPassed ? 'passed' : 'failed',
      seconds: Math.ceil(end.milliseconds / 1_000),
      isShort: pattern !== undefined,
    });
    console.log(`${end.hasPassed ? '✔' : '✖'} ${seconds(end.milliseconds)}  ${end.file}`);
  }
  // If a test exits its process, the files that were still to run in it count as failed.
  tally.failed.push(...Array.from(unfinished, (file) => `${file} did not finish`));
  return tally;
}

function endOfFile({ type, data }: TestEvent, files: Files) {
  if (typeof files === 'string' && type === 'test:summary' && data.file)
    return { file: files, hasPassed: data.success, milliseconds: data.duration_ms };
  if (
    typeof files !== 'string' &&
    (type === 'test:pass' || type === 'test:fail') &&
    files.includes(data.name)
  )
    return { file: data.name, hasPassed: type === 'test:pass', milliseconds: data.details.duration_ms };
  return undefined;
}

function note({ type, data }: TestEvent, files: Files, tally: Tally, isVerbose: boolean): void {
  if (type === 'test:stdout' || type === 'test:stderr') process.stdout.write(data.message);
  else if (type === 'test:pass' && data.skip) {
    tally.skipped += 1;
    const needed = neededBy(data.name, data.skip);
    if (needed) tally.missing.add(needed);
    console.log(`    skipped: ${data.name} (${data.skip})`);
  } else if (type === 'test:pass' && data.details.type !== 'suite' && data.name !== files) {
    tally.passed += 1;
    if (isVerbose) console.log(`    ${seconds(data.details.duration_ms)}  ${data.name}`);
  } else if (type === 'test:fail' && Reflect.get(data.details.error, 'failureType') !== 'subtestsFailed') {
    const name = `${relative(ROOT, data.file ?? '')}:${data.line} ${data.name}`;
    const error = inspect(data.details.error.cause ?? data.details.error);
    tally.failed.push(`${name}: ${truncateText(error.replace(/\s+/g, ' '), ERROR_CHARACTERS)}`);
    console.log(`✖ ${name}\n${error}`);
  }
}

/** Prints the summary of a test run, and returns the exit code. */
export function conclude({ passed, skipped, resumed = 0, failed, missing }: Tally): number {
  for (const name of failed) console.log(`failed: ${name}`);
  console.log(`${passed} passed, ${failed.length} failed, ${skipped} skipped`);
  if (missing.size > 0) console.log(`Missing (see docs/testing.md): ${[...missing].join(', ')}`);
  // The parent `npm run test:all` gets the result, and decides itself whether a missing tool is a failure.
  process.send?.({ missing: [...missing], failed });
  if (failed.length > 0 || passed + resumed + missing.size === 0) return 1;
  return missing.size > 0 ? TOOL_IS_MISSING : 0;
}

export const TOOL_IS_MISSING = 3;

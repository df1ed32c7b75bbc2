/**
 * Passes the user's answer and the conflicting rows between a running undo and the commands that the plugin
 * runs in its container. Row values thus reach only users who may run commands in pods, and never the log.
 */
import { createReadStream, existsSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as pause } from 'node:timers/promises';
import type { UndoAnswer } from '../api/undo.ts';
import { volumeIn } from '../backup/job/settings.ts';
import { Permanent } from '../errors.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const answerFile = (env: Environment): string => join(volumeIn(env), 'job/undo-answer');
export const conflictsFile = (env: Environment): string => join(volumeIn(env), 'job/undo-conflicts');

const POLL_MS = 100;
const ANSWER_TIMEOUT_MS = 3_600_000;

export async function answerUndo(env: Environment, answer: string): Promise<void> {
  await writeFile(`${answerFile(env)}.new`, JSON.stringify(JSON.parse(answer)));
  await rename(`${answerFile(env)}.new`, answerFile(env));
}

export async function waitForAnswer(env: Environment): Promise<UndoAnswer> {
  for (let waited = 0; !existsSync(answerFile(env)); waited += POLL_MS) {
    if (waited >= ANSWER_TIMEOUT_MS) throw new Permanent('the plan was not confirmed within an hour');
    await pause(POLL_MS);
  }
  const answer: Partial<UndoAnswer> | null = JSON.parse(await readFile(answerFile(env), 'utf8'));
  return {
    skipsConflicts: answer?.skipsConflicts === true,
    splitsTransactions: answer?.splitsTransactions === true,
    setsAside: answer?.setsAside === true,
  };
}

export async function printConflicts(env: Environment, output: Writable): Promise<void> {
  if (existsSync(conflictsFile(env)))
    await pipeline(createReadStream(conflictsFile(env)), output, { end: false });
}

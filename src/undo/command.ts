/**
 * Implements the commands `backup undo` and `backup undo-log`, which the Jobs of `kubectl mysql undo` run.
 * The first gets the rows from before the mistakes by restoring a backup, and the second reads them from the
 * binary log. See src/api/undo.ts for their output.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { UndoLine, UndoNeeds } from '../api/undo.ts';
import { readSettings } from '../backup/job/settings.ts';
import { storeFrom } from '../backup/store/from-env.ts';
import { isSessionError } from '../mysql/copy/copy-errors.ts';
import { serverError } from '../mysql/sql/classify-errors.ts';
import { withPrivateServer } from '../private-server/control-temporary-mysqld.ts';
import { messageOf } from '../util/error-message.ts';
import { NewConflicts } from './apply/check-consent.ts';
import { NeedsRestore, NeedsVolume } from './base/session.ts';
import { type OldRows, UndoRun } from './run.ts';

type Print = (line: UndoLine) => void;

/**
 * How long the program keeps running after it has printed its result or error, so that the kubectl plugin can
 * fetch the conflicting rows from its container.
 */
const LINGER_MS = 600_000;
const PROGRESS_INTERVAL_MS = 1_000;

/** Prints at most a line a second, because the kubelet keeps only the end of a long log. */
function progressPrinter(print: Print): (progress: string) => void {
  let last = Number.NEGATIVE_INFINITY;
  return (progress) => {
    if (performance.now() - last < PROGRESS_INTERVAL_MS) return;
    last = performance.now();
    print({ progress });
  };
}

/** Runs the command, and resolves with its exit code. */
export async function runUndo(env: NodeJS.ProcessEnv, print: Print, from: OldRows): Promise<number> {
  let run: UndoRun | undefined;
  let code = 0;
  const fail = (error: unknown): void => {
    code = 1;
    const committed = run?.committed;
    const needs = from === 'log' && !run?.hasPlan ? needsOf(error) : undefined;
    print({
      error: describeFailure(error, from),
      ...(needs && { needs }),
      ...(committed && { committed }),
      ...(error instanceof NewConflicts && { hasConflicts: true }),
    });
  };
  try {
    const { signal } = new AbortController();
    const say = progressPrinter(print);
    const settings = { ...readSettings(env), sizeField: 'spec.backup.storage.size' };
    const store = env.STORE_BUCKET || from === 'restore' ? storeFrom(env) : undefined;
    run = new UndoRun(env, { settings, store, clock: () => new Date(), say, signal }, print);
    // The pause for the plugin is inside this callback, because the container of the Job's private mysqld
    // exits when the callback ends. It then empties the volume, which holds the file with the conflicts.
    await withPrivateServer(env, signal, async (server) => {
      await run?.on(server, from).catch((error: unknown) => {
        // If the private server has crashed, withPrivateServer finds the cause in its log.
        if (isOnCopy(error) && serverError(error) === undefined) throw error;
        fail(error);
      });
      run?.primary.close();
      await pause(LINGER_MS);
    });
  } catch (error) {
    run?.primary.close();
    fail(error);
  }
  return code;
}

const isOnCopy = (error: unknown): boolean => isSessionError(error) && error.side === 'target';
/** The errors for a file or a table that cannot grow. */
const FULL_ERRORS = [3, 1021, 1114];
const isVolumeFull = (error: unknown): boolean =>
  isOnCopy(error) && FULL_ERRORS.includes(serverError(error) ?? 0);

/**
 * Returns the kind of Job that the plugin should start after `backup undo-log` has failed with this error, or
 * undefined if no other Job would help. A full volume leads to a restore, whose Job has a larger volume.
 */
function needsOf(error: unknown): UndoNeeds | undefined {
  if (error instanceof NeedsVolume) return { job: 'log', volumeBytes: error.bytes };
  return error instanceof NeedsRestore || isVolumeFull(error) ? { job: 'restore' } : undefined;
}

function describeFailure(error: unknown, from: OldRows): string {
  if (!isVolumeFull(error)) return messageOf(error);
  const full = "the Job's volume has no room for the working tables";
  return from === 'log' ? full : `${full}: set a larger spec.backup.storage.size`;
}

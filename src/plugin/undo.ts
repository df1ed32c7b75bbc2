/**
 * Implements `kubectl mysql undo`. A Job gets the rows from before the mistake, plans what to revert, and
 * writes to the primary once the user has confirmed the plan. It reads them from the binary log if it can.
 * Otherwise a second Job restores them.
 */
import type { Mysql } from '../api/mysql.ts';
import type { UndoRequest } from '../api/undo.ts';
import { CommandError } from './client/kubectl.ts';
import { printable } from './client/printable.ts';
import { type Invocation, refuseExtraArguments, required } from './invocation.ts';
import { findInstallation } from './job/find-installation.ts';
import { withInterruption } from './job/interruption.ts';
import { listMembers } from './job/members.ts';
import { askYesOrNo } from './undo/ask-on-terminal.ts';
import { type JobWork, undoJob } from './undo/build-job.ts';
import { ConflictsFile } from './undo/conflicts-file.ts';
import { Consent } from './undo/consent.ts';
import {
  describeNextSteps,
  describeSuccess,
  exitCodeOf,
  isSuccess,
  type Outcome,
} from './undo/describe-outcome.ts';
import { obstacleToRestore, obstacleToUndo } from './undo/find-obstacle.ts';
import { formatResult } from './undo/format-plan.ts';
import { parseRequest } from './undo/parse-request.ts';
import { recordEvent } from './undo/record-event.ts';
import { UndoRun } from './undo/run-undo.ts';
import { UndoJob } from './undo/undo-job.ts';
import { waitForTransaction } from './wait-for-archive.ts';
import { ensureAwake } from './wake.ts';

export async function undo(invocation: Invocation): Promise<number> {
  const { kubectl, args, image, undo: flags } = invocation;
  const name = required(args[0], 'the name of the Mysql');
  const request = parseRequest(args.slice(1), flags.excluded);
  refuseContradictions(invocation);
  const obstacle = obstacleToUndo(await kubectl.json<Mysql>('get', 'mysql', name));
  if (obstacle) throw new CommandError(obstacle);
  const reserveFile = () => (flags.conflicts === undefined ? undefined : new ConflictsFile(flags.conflicts));
  // Try the file before the waits, but hold it only while Ctrl-C leads to a cleanup.
  reserveFile()?.close();
  const mysql = await ensureAwake(kubectl, name);
  const jobFor = async (work: JobWork, signal: AbortSignal): Promise<UndoJob> => {
    if (work.job === 'restore') {
      const why = obstacleToRestore(mysql);
      if (why) throw new CommandError(`the undo needs a restore, because ${work.why}. But ${why}`);
      await waitForTransaction(kubectl, mysql, request.gtids, 'undo', signal);
    }
    const members = await listMembers(kubectl, name);
    const installation = await findInstallation({ kubectl, mysql }, members, image);
    return new UndoJob(
      kubectl,
      undoJob(mysql, members, installation, request, { isDryRun: flags.isDryRun, work }),
    );
  };
  const work: JobWork = flags.restores
    ? { job: 'restore', why: 'you have passed --restore' }
    : { job: 'log' };
  return withInterruption(async (signal) => {
    const conflicts = reserveFile();
    const consent = consentOf(invocation, signal);
    const show = (lines: readonly string[]): void => showOutput(invocation, lines);
    const run = new UndoRun({ jobFor, work, consent, conflicts, isDryRun: flags.isDryRun, show, signal });
    const { found, runningJob } = await run.run().finally(() => conflicts?.close());
    report(invocation, request, found, runningJob);
    const done = found.result ?? found.plan;
    if (isSuccess(found) && done?.committed) await recordEvent(kubectl, mysql, request, done);
    return signal.aborted ? Number(signal.reason) : exitCodeOf(found);
  });
}

function refuseContradictions({ rest, json, at, undo: flags }: Invocation): void {
  refuseExtraArguments(rest);
  if (at !== undefined) throw new CommandError('undo takes no --at: name the transactions by their GTIDs');
  if (flags.isDryRun && flags.isConfirmed)
    throw new CommandError('--dry-run changes nothing, and --yes confirms the changes: use only one');
  if (json && flags.conflicts === '-')
    throw new CommandError('-o json and --conflicts - both use standard output: give --conflicts a file');
}

function consentOf({ splitsTransactions, undo: flags }: Invocation, signal: AbortSignal): Consent {
  const { isConfirmed, isDryRun, skipsConflicts, setsAside } = flags;
  const canAsk = !isConfirmed && !isDryRun && process.stdin.isTTY && process.stderr.isTTY;
  return new Consent(
    { isConfirmed, skipsConflicts, splitsTransactions, setsAside },
    canAsk ? (question) => askYesOrNo(question, signal) : undefined,
  );
}

/** Prints on standard output, unless that is taken by JSON. */
function showOutput({ json, undo: flags }: Invocation, lines: readonly string[]): void {
  if (lines.length > 0) (json || flags.conflicts === '-' ? console.error : console.log)(lines.join('\n'));
}

function report(invocation: Invocation, request: UndoRequest, found: Outcome, runningJob?: string): void {
  const { kubectl, args, json, undo: flags } = invocation;
  const at = { kubectl, name: String(args[0]), runningJob, conflictsPath: flags.conflicts };
  const { outcome, committed, plan, result, error } = found;
  if (isSuccess(found))
    showOutput(invocation, [...(result ? formatResult(result) : []), ...describeSuccess(found, at)]);
  for (const line of describeNextSteps(found, at)) console.error(line);
  if (!json) return;
  const document = { outcome, ...request, committed, plan, result, error, runningJob };
  console.log(JSON.stringify(document, undefined, 2).split('\n').map(printable).join('\n'));
}

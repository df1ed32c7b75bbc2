/**
 * Entry point of the `backup` program, which the backup, verification and restore Jobs run. Each command runs
 * as one container of the Job's pod.
 */
import { existsSync, writeFileSync } from 'node:fs';
import type { HistoryLine } from '../../src/api/history.ts';
import { checksumLiveData } from '../../src/backup/compare/checksum-live-data-step.ts';
import { compare } from '../../src/backup/compare/compare-restored-tables.ts';
import { runBackupPreflight } from '../../src/backup/full/preflight.ts';
import { upload } from '../../src/backup/full/upload.ts';
import { printHistory } from '../../src/backup/history/command.ts';
import type { BackupJobContext } from '../../src/backup/job/context-and-shared-paths.ts';
import { emptyScratch } from '../../src/backup/job/empty-scratch-volume.ts';
import {
  failureOf,
  formatTerminationMessage,
  isExpected,
} from '../../src/backup/job/format-termination-message.ts';
import { readHttpProxySettings } from '../../src/backup/job/read-http-proxy-settings.ts';
import { readSettings, settingsHelp, volumeIn } from '../../src/backup/job/settings.ts';
import { STALL_SECONDS, watchForStall } from '../../src/backup/job/watch-for-stall.ts';
import { fetchBackup } from '../../src/backup/restore/fetch.ts';
import { writeFullTextRebuild } from '../../src/backup/restore/prepare-full-text-rebuild.ts';
import { reportReplay } from '../../src/backup/restore/report.ts';
import type { FailureReason, TerminationMessage } from '../../src/backup/status/termination-message.ts';
import { storeFrom } from '../../src/backup/store/from-env.ts';
import { Retryable } from '../../src/errors.ts';
import { InvalidConfig } from '../../src/runtime/config.ts';
import { run } from '../../src/runtime/run-main.ts';
import { runUndo } from '../../src/undo/command.ts';
import { answerUndo, printConflicts } from '../../src/undo/exchange-files.ts';
import type { OldRows } from '../../src/undo/run.ts';

const HELP = `backup COMMAND

Commands:
  check                  checks that the object store accepts a backup, and finds the members to clone from
  upload                 uploads the clone on the volume to the object store, and deletes old backups
  fetch                  downloads a backup and the binary log that follows it to the volume
  checksum               takes checksums of a member's tables; fetch then stops the binary log at their GTID set
  compare                replays the download with adopt.sh, and compares the result with those checksums
  report                 says where the replay of adopt.sh has stopped, or what it has left out
  full-text              writes the statements with which adopt.sh rebuilds the full-text indexes of a restore
  history                prints the transactions in the binary log that match HISTORY_QUERY, as lines of JSON
  undo                   restores the data before the transactions of UNDO_REQUEST, prints a plan to revert them,
                         and carries it out once it is answered
  undo-log               does the same with the old rows in the binary log, or says that it needs a restore
  undo-answer JSON       answers the plan of the undo that runs in this container
  undo-conflicts         prints the conflicts of that undo, as lines of JSON
  --help                 this text

Environment:
${settingsHelp()}

Exit code: 0 done, 1 failed, 2 wrong usage. The outcome is written to TERMINATION_LOG, as JSON.`;

type Command = (
  env: NodeJS.ProcessEnv,
  run: Omit<BackupJobContext, 'settings' | 'store'>,
) => Promise<TerminationMessage | undefined>;

const withStore =
  (work: (job: BackupJobContext) => ReturnType<Command>): Command =>
  (env, run) =>
    work({ settings: readSettings(env), store: storeFrom({ ...readHttpProxySettings(), ...env }), ...run });

const COMMANDS: Readonly<Record<string, Command>> = {
  check: withStore(runBackupPreflight),
  upload: withStore(upload),
  fetch: withStore(fetchBackup),
  checksum: withStore(checksumLiveData),
  compare: withStore(compare),
  report: (env, { say }) => reportReplay({ volume: volumeIn(env), say }, env.ADOPT === 'verify'),
  // This command must work without an object store, because a restore from a running server has none.
  'full-text': async (env, run) =>
    void writeFullTextRebuild({ volume: volumeIn(env), config: env.CONFIG || '/etc/mysql-operator' }, run),
};

const reasonFor = (command: string, adopt: string | undefined): FailureReason => {
  if (command === 'check' || command === 'upload') return 'BackupFailed';
  return adopt === 'verify' ? 'VerifyFailed' : 'RestoreFailed';
};

/** Runs `history`, whose outcome is its output. It only reads, so a signal can end it without any cleanup. */
async function history(): Promise<void> {
  const print = (line: HistoryLine) => console.log(JSON.stringify(line));
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => {
      print({ error: `the search was ended by ${signal}` });
      process.exit(1);
    });
  }
  const env = { ...readHttpProxySettings(), ...process.env };
  const code = await printHistory(env, print, {
    clock: () => new Date(),
    signal: new AbortController().signal,
  });
  // Wait until the output is written, because an exit would discard what a full pipe has not taken yet.
  process.stdout.write('', () => process.exit(code));
}

const OLD_ROWS = new Map<string, OldRows>([
  ['undo', 'restore'],
  ['undo-log', 'log'],
]);

/**
 * Runs `undo` or `undo-log`. A signal can end it at any moment, because the primary rolls an open transaction
 * back.
 */
async function undo(from: OldRows): Promise<void> {
  const env = { ...readHttpProxySettings(), ...process.env };
  const end = (code: number): void => {
    emptyScratch(env, code, () => undefined);
    process.stdout.write('', () => process.exit(code));
  };
  for (const signal of ['SIGTERM', 'SIGINT'] as const) process.once(signal, () => end(1));
  end(await runUndo(env, (line) => console.log(JSON.stringify(line)), from));
}

function writeOutcome(outcome: TerminationMessage): void {
  const log = process.env.TERMINATION_LOG || '/dev/termination-log';
  // The kubelet creates the termination log, so the file is missing outside a pod.
  if (existsSync(log)) writeFileSync(log, formatTerminationMessage(outcome));
}

/** The long steps of a restore. The other commands may wait for hours, and their Jobs have a deadline. */
const WATCHED: ReadonlySet<string> = new Set(['fetch', 'report']);

function endIfStalled(name: string, say: (text: string) => void): Disposable | undefined {
  if (!WATCHED.has(name)) return undefined;
  const { env, execPath } = process;
  const seconds = Number(env.STALL_SECONDS) || STALL_SECONDS;
  return watchForStall(seconds, () => {
    const message = `the step ${name} made no progress for ${seconds} s, and was ended. Check the volume and the store`;
    say(message);
    writeOutcome({ failed: { reason: reasonFor(name, env.ADOPT), message } });
    // Replace this process, because an exit would wait for the thread that hangs, and the first process of a
    // container cannot kill itself.
    process.execve?.(execPath, [execPath, '--eval', 'process.exit(1)'], {});
    process.exit(1);
  });
}

async function main(): Promise<void> {
  const [name = '', ...others] = process.argv.slice(2);
  if (name === '--help') {
    console.log(HELP);
    return;
  }
  if (name === 'history' && others.length === 0) return history();
  if (name === 'undo-answer' && others.length === 1) return answerUndo(process.env, String(others[0]));
  if (name === 'undo-conflicts' && others.length === 0) return printConflicts(process.env, process.stdout);
  const oldRows = OLD_ROWS.get(name);
  if (oldRows && others.length === 0) return undo(oldRows);
  const command = COMMANDS[name];
  if (!command || others.length > 0) {
    throw new InvalidConfig(`unknown command "${process.argv.slice(2).join(' ')}" (--help lists them)`);
  }
  const { env } = process;
  const clock = () => new Date();
  const say = (text: string) => console.log(`${clock().toISOString().replace(/\.\d+/, '')} ${text}`);
  const end = (outcome: TerminationMessage | undefined, code: number): never => {
    if (outcome) writeOutcome(outcome);
    emptyScratch(env, code, say);
    // Exit explicitly, because open connections would keep the process alive.
    process.exit(code);
  };
  const ending = new AbortController();
  const fail = (error: unknown): never => {
    const cause: unknown = ending.signal.aborted ? ending.signal.reason : error;
    const failure = failureOf(cause, reasonFor(name, env.ADOPT));
    if (isExpected(cause)) say(failure.failed.message);
    else console.error(cause);
    return end(failure, 1);
  };
  process.on('uncaughtException', fail);
  for (const signal of ['SIGTERM', 'SIGINT'] as const) {
    process.once(signal, () => ending.abort(new Retryable(`the command ${name} was ended by ${signal}`)));
  }
  try {
    using _watch = endIfStalled(name, say);
    const outcome = await command(env, { clock, say, signal: ending.signal });
    end(outcome, outcome && 'failed' in outcome ? 1 : 0);
  } catch (error) {
    fail(error);
  }
}

run(main);

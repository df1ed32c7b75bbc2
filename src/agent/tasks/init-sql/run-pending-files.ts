/**
 * Runs the pending files of spec.initSql. A file is recorded before it starts, so it never starts twice, even
 * if the agent or the server crashes.
 */

import { type InitSqlProgress, progressAt } from '../../../mysql/agent-protocol/init-sql-progress-codec.ts';
import { redactedEntry } from '../../../mysql/sql/redact.ts';
import type { Remembered } from '../task-types.ts';
import {
  type ClientError,
  type InitSqlPort,
  type InitSqlSettings,
  OVERALL_ENTRY,
  type RecordState,
} from './io-interface.ts';

export interface InitSqlRun {
  readonly port: InitSqlPort;
  /** The name of the file that the mysql client is running. */
  readonly current: Remembered<string>;
  report(progress: InitSqlProgress): void;
}

/** The maximum length of a MySQL error message in the progress table. */
const MAX_MESSAGE_CHARS = 500;

/**
 * Runs as many files as possible and returns the progress. Returns undefined if this server is read-only or
 * has no settings yet. Rejects if the attempt should be retried.
 */
export async function runPendingFiles(run: InitSqlRun): Promise<InitSqlProgress | undefined> {
  const { port } = run;
  const settings = port.settings();
  if (!settings || !(await port.isWritable())) return undefined;
  const whole = await openRecord(port, settings);
  if (whole !== 'pending') return progressAt(whole === 'completed' ? whole : 'skipped');

  const files = await port.files();
  if (files.length === 0) return progressAt('missing');
  const record = await port.record();
  for (const file of files) {
    const entry = record.get(file);
    if (entry && entry.state !== 'completed') return progressAt('failed', file, entry.error);
    const fault = entry ? undefined : await faultOf(port, file);
    if (fault) return fault;
  }
  if (settings.when === 'after-users' && !(await port.hasUsers())) return progressAt('waiting');
  if (settings.database && !(await port.canUse(settings.database))) return progressAt('waiting');

  for (const file of files.filter((one) => !record.has(one))) {
    run.current.set(file);
    await port.startClient(file, settings.database);
    const error = await awaitClient(run);
    const entry = (await port.record()).get(file);
    if (!entry) throw new Error(`${file} has not started: ${error}`);
    if (entry.state !== 'completed') return progressAt('failed', file, entry.error);
  }
  await port.closeEntry(OVERALL_ENTRY, { state: 'completed', error: '' });
  return progressAt('completed');
}

/**
 * Waits for the mysql client, which an earlier agent may have started, and records its result. If that write
 * fails, the file counts as interrupted.
 */
export async function awaitClient({ port, current, report }: InitSqlRun): Promise<string> {
  const file = current.get();
  try {
    if (file === undefined || !port.hasClient()) return '';
    report(progressAt('running', file));
    const failure = await port.clientError();
    const error = failure ? describe(failure, port.isSecret) : '';
    await port.closeEntry(file, { state: failure ? 'failed' : 'completed', error });
    return error;
  } finally {
    port.removeClient();
    current.set(undefined);
  }
}

/**
 * Formats an error for the progress table, which accepts only ASCII. MySQL's messages quote statements and
 * values, so the message is redacted, or omitted if the files come from a Secret.
 */
function describe({ where, message }: ClientError, isSecret: boolean): string {
  if (!message) return '';
  const text = isSecret
    ? `error${where}`
    : `error${where}: ${redactedEntry(message).slice(0, MAX_MESSAGE_CHARS)}`;
  return text.replace(/[^ -~]/g, '?');
}

async function openRecord(port: InitSqlPort, { when }: InitSqlSettings): Promise<RecordState> {
  let whole = (await port.record()).get(OVERALL_ENTRY)?.state;
  if (!whole) {
    const origin = await port.origin();
    // A volume marked as new may have joined a group while no agent was running, and then holds that group's
    // data.
    const isOwn = origin === 'new' && (await port.hasBegunData());
    const isNew = isOwn || (origin !== 'old' && !(await port.hasUserTables()));
    whole = isNew ? 'pending' : 'skipped';
    await port.openRecord(whole);
  }
  await port.markOld();
  // Never continue on restored data, where the state is still pending if the backup was taken before the last
  // file ran.
  if (whole !== 'pending' || !(when === 'never' || (await port.isRestored()))) return whole;
  await port.closeEntry(OVERALL_ENTRY, { state: 'skipped', error: '' });
  return 'skipped';
}

async function faultOf(port: InitSqlPort, file: string): Promise<InitSqlProgress | undefined> {
  if (!/\.sql(\.gz)?$/.test(file)) return progressAt('misnamed', file);
  const { isReadable, unloggedLine } = await port.check(file);
  if (!isReadable) return progressAt('unreadable', file);
  return unloggedLine === undefined ? undefined : progressAt('unlogged', file, String(unloggedLine));
}

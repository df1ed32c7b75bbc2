/**
 * Restores the data to just before the first mistake on the Job's volume, and records what the mistakes do.
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { UndoTable } from '../api/undo.ts';
import { type BackupJobContext, SHARED } from '../backup/job/context-and-shared-paths.ts';
import { ArchiveReader } from '../backup/restore/binlog-archive-reader.ts';
import { readStoppedReplay } from '../backup/restore/explain-stopped-replay.ts';
import { fetchBackup } from '../backup/restore/fetch.ts';
import { planRestore } from '../backup/restore/plan.ts';
import { Permanent } from '../errors.ts';
import { contains, parseGtidSet } from '../mysql/gtid.ts';
import type { PrivateServer } from '../private-server/control-temporary-mysqld.ts';
import type { Mistake } from './base/classify-mistakes.ts';
import { UndoSession } from './base/session.ts';
import { Workspace, workspaceOptions } from './base/workspace.ts';
import { recordMistakes } from './record/record-mistakes.ts';
import { Recording } from './record/recording.ts';
import { type RelayLogs, writeStretches } from './record/replay-in-steps.ts';

/**
 * Restores a copy, replays `mistakes` on it, and returns what they have changed. They must be in log order.
 */
export async function restoreAndRecord(
  context: BackupJobContext,
  server: PrivateServer,
  mistakes: readonly Mistake[],
  excluded: readonly UndoTable[],
): Promise<Recording> {
  const job = { ...context, settings: { ...context.settings, beforeGtid: mistakes[0]?.gtid } };
  const at = (path: string): string => join(job.settings.volume, path);
  const run = async (script: string, variables?: Record<string, string>): Promise<void> => {
    const { exitCode, message } = await server.run(script, variables);
    if (exitCode === 0) return;
    const stop = await readStoppedReplay({ volume: job.settings.volume, say: job.say });
    if (!stop) throw new Permanent(message || `${script} ended with ${exitCode}`);
    throw new Permanent(
      `${stop.what}, so the data before the mistake cannot be restored exactly. To restore them without it, use kubectl mysql restore NAME NEW-NAME --before ${mistakes[0]?.gtid} --skip ${stop.gtid}`,
    );
  };
  await run('facts.sh');
  await fetchBackup(job);
  job.say('replaying the binary log up to the mistake');
  await run('adopt.sh', { ADOPT: 'compare' });
  const logs = await fetchMistakes(job, mistakes);
  await server.start(workspaceOptions(at('job')));
  await server.loadTimeZones();
  const db = new UndoSession(await server.connect(), 'target');
  const settings = join(at(SHARED.settings), 'dynamic.sql');
  // Set the global variables that were saved with the backup, as the restore did for its replay. The other
  // transactions between two mistakes are replayed too, and their results can depend on those variables.
  if (existsSync(settings))
    for (const statement of (await readFile(settings, 'utf8')).trim().split('\n')) await db.run(statement);
  const recording = await Recording.open(await Workspace.open(db, at('job'), job.say), excluded);
  await recordMistakes(recording, logs);
  return recording;
}

async function fetchMistakes(job: BackupJobContext, mistakes: readonly Mistake[]): Promise<RelayLogs> {
  const { volume } = job.settings;
  const executed = parseGtidSet(await readFile(join(volume, SHARED.promised), 'utf8'));
  const archive = new ArchiveReader(job);
  const { backup } = await planRestore(job, job.clock());
  const { segments } = await archive.follow(backup, { before: String(mistakes.at(-1)?.gtid) });
  const needed = segments.filter(({ added }) => !contains(executed, parseGtidSet(added)));
  const readers = needed.map((segment) => () => archive.read(segment, (chunks) => chunks));
  return writeStretches(readers, executed, mistakes, join(volume, SHARED.log));
}

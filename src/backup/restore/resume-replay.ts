/**
 * Decides whether a restore goes on with the replay of a lost pod, or downloads everything again
 * (docs/adr/0060). scripts/job/resume.sh keeps the relay logs for that, for as long as the copy has no
 * changes but those of the log.
 */
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isRecord } from '../../util/is-record.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { removeFolder } from '../repository/list-files-to-back-up.ts';
import { readShared } from './explain-stopped-replay.ts';

type Job = Pick<BackupJobContext, 'settings' | 'say'>;

/**
 * How often in a row a replay is resumed at the same relay log. More attempts suggest that the copy itself
 * kills its pods, as a crash recovery does that exceeds the memory limit.
 */
const MAX_RESUMES_IN_PLACE = 3;

interface Request {
  /** The Job's RESTORE_ID, followed by the server's version and fixed variables. */
  readonly id: string;
  /** The relay log at which the replay was last resumed, and how often in a row that was the same one. */
  readonly at?: string;
  readonly resumes?: number;
}

const idOf = async ({ settings: { volume, restoreId } }: Job): Promise<string> =>
  `${restoreId} ${await readShared(volume, SHARED.facts)}`;

const writeRequest = ({ settings }: Job, request: Request): Promise<void> =>
  writeFile(join(settings.volume, SHARED.request), JSON.stringify(request));

/** Reads the record of a complete download. Resolves with undefined if it is missing or truncated. */
async function readRequest({ settings }: Job): Promise<Request | undefined> {
  try {
    const found: unknown = JSON.parse(await readShared(settings.volume, SHARED.request));
    return isRecord(found) ? (found as unknown as Request) : undefined;
  } catch {
    return undefined;
  }
}

/** Records that the download is complete, and that its replay may be resumed. */
export async function allowResuming(job: Job): Promise<void> {
  if (job.settings.restoreId) await writeRequest(job, { id: await idOf(job) });
}

/** Removes the record durably. This must precede any change to an earlier download. */
export async function forbidResuming({ settings: { volume } }: Job): Promise<void> {
  const folder = join(volume, SHARED.replay);
  if (!existsSync(folder)) return;
  await rm(join(volume, SHARED.request), { force: true });
  {
    await using handle = await open(folder);
    await handle.sync();
  }
  await removeFolder(folder);
}

/** Prepares the volume for the rest of an interrupted replay. Resolves with false if there is none. */
export async function resumeReplay(job: Job): Promise<boolean> {
  const at = (path: string): string => join(job.settings.volume, path);
  const request = await readRequest(job);
  if (request?.id !== (await idOf(job)) || !existsSync(at(SHARED.pending))) return false;
  const [first] = (await readdir(at(SHARED.pending))).filter((name) => /\.\d+$/.test(name)).sort();
  if (!first) return false;
  const resumes = first === request.at ? (request.resumes ?? 0) + 1 : 1;
  if (resumes > MAX_RESUMES_IN_PLACE) {
    job.say(`${resumes} pods were lost at the same place of the replay, so the restore starts again`);
    return false;
  }
  await writeRequest(job, { id: request.id, at: first, resumes });
  // The server starts without relay logs, because its saved position may be ahead of its data.
  for (const folder of [SHARED.log, `${SHARED.log}.kept`]) await removeFolder(at(folder));
  await mkdir(at(SHARED.log), { mode: 0o750 });
  job.say('an earlier pod has downloaded everything, so its replay goes on');
  return true;
}

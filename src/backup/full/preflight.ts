/**
 * The first step of a backup. It checks the encryption key, the store and the donors, so that a backup that
 * cannot succeed fails before any data is copied.
 */
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Permanent, Retryable } from '../../errors.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { folderOf } from '../repository/backup-object-names.ts';
import { encryptingKey } from '../repository/encryption.ts';
import { listedSize } from '../store/retry-write.ts';
import { isRefused } from '../store/store.ts';
import { chooseDonors, type DonorChoice } from './choose-donors.ts';
import { queryMembers } from './query-members.ts';

/** The interval between queries of the members while waiting for a donor, in milliseconds. */
const POLL_INTERVAL_MS = 1_000;
/** The error codes of a full store, which would refuse the backup as it refuses the probe. */
const STORE_FULL_CODES: ReadonlySet<string | undefined> = new Set(['QuotaExceeded', 'InsufficientStorage']);

/**
 * Checks the encryption key and the store, and waits for a member to clone. For the Job's later steps, it
 * writes the possible donors to job/donors, and the server settings that a binlog replay needs to
 * job/settings.json.
 */
export async function runBackupPreflight(job: BackupJobContext): Promise<undefined> {
  const { settings, say } = job;
  encryptingKey(settings.keys);
  await tryStore(job);
  const { donors, settings: recorded } = await findDonors(job);
  const file = join(settings.volume, SHARED.donors);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, donors.map((donor) => `${donor}\n`).join(''));
  if (recorded) await writeFile(join(settings.volume, SHARED.recorded), JSON.stringify(recorded));
  say(`the data will be copied from ${donors.join(', or else from ')}`);
}

/**
 * Writes and deletes a probe object. The probe always has the same key, so a write-once store keeps only one.
 * Such a store is a valid way to protect backups, so it may refuse to delete or replace the probe.
 */
async function tryStore({
  settings: { cluster, place },
  store,
  say,
  signal,
}: BackupJobContext): Promise<void> {
  const probe = `${folderOf(cluster)}probe`;
  try {
    await store.put(probe, Buffer.from('mysql-operator has tried whether it can write here\n'), signal);
  } catch (error) {
    if (!isRefused(error) || STORE_FULL_CODES.has(error.code)) throw error;
    // If the listing fails too, the refusal of the write is the error to report.
    if ((await listedSize(store, probe, signal).catch(() => undefined)) === undefined) throw error;
    say(
      `the probe of an earlier backup cannot be replaced in ${place}, as in a write-once store, so only the upload will show whether new objects can be written: ${error.message}`,
    );
    return;
  }
  try {
    await store.delete(probe, signal);
  } catch (error) {
    if (!isRefused(error)) throw error;
    say(
      `a new object cannot be deleted in ${place}, so old backups will stay for as long as the store protects them: ${error.message}`,
    );
  }
}

export async function findDonors({ settings, say, signal }: BackupJobContext): Promise<DonorChoice> {
  const { donors: names, timeout } = settings;
  if (names.length === 0) throw new Permanent('DONORS is not set (backup --help lists the variables)');
  const end = performance.now() + timeout * 1_000;
  for (let lastLogged = ''; ;) {
    const choice = chooseDonors(await queryMembers(names, settings, signal));
    const { donors, wait, busy } = choice;
    if (!wait) return choice;
    if (performance.now() > end && !busy) {
      if (donors.length === 0) throw new Retryable(`${wait}, and waiting for ${timeout} s did not help`);
      say(`not waiting any longer: ${wait}`);
      return choice;
    }
    if (wait !== lastLogged) say(`waiting: ${wait}`);
    lastLogged = wait;
    await pause(POLL_INTERVAL_MS, undefined, { signal });
  }
}

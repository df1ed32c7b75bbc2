/**
 * The checks that `backup fetch` makes before it downloads a backup. `backup upload` runs them on each new
 * backup too.
 */
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { readFacts } from '../job/parse-server-facts-file.ts';
import { Catalogue } from '../repository/backup-catalogue.ts';
import { decryptingKey } from '../repository/encryption.ts';
import type { Manifest } from '../repository/manifest.ts';
import { obstacleToOpening } from './server-compatibility.ts';

/**
 * Throws Permanent unless this Job has the backup's decryption key and a MySQL server that can open the data.
 */
export async function assertCanOpenBackup(
  backup: Manifest,
  { settings }: Pick<BackupJobContext, 'settings'>,
): Promise<void> {
  decryptingKey(`backup ${backup.name}`, backup.encryption, settings);
  parseGtidSet(backup.gtidExecuted);
  const obstacle = obstacleToOpening(backup, await readFacts(join(settings.volume, SHARED.facts)));
  if (obstacle) throw new Permanent(obstacle);
}

/**
 * Checks that a new backup is readable: finds it as a restore would, and starts to download one object.
 * Throws Permanent or StoreError.
 */
export async function assertNewBackupReadable(
  name: string,
  { settings, store, signal }: BackupJobContext,
): Promise<void> {
  const catalogue = new Catalogue(store, settings.cluster);
  const run = await catalogue.backup(name, signal);
  if (!run)
    throw new Permanent(
      `backup ${name} was uploaded, but ${settings.place} does not list it: ${settings.storeField} must list new objects at once`,
    );
  const backup = await catalogue.manifestOf(run, signal);
  // With `verify`, error messages name the fields of spec.backup instead of spec.restore.
  await assertCanOpenBackup(backup, { settings: { ...settings, verify: true } });
  for (const { key } of backup.objects.slice(-1))
    for await (const _ of store.get(catalogue.key(name, key), signal)) break;
}

/** What `backup fetch` asks of a backup before it downloads it. Each new backup is held to the same. */
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';
import { parseGtidSet } from '../../mysql/gtid.ts';
import { readFacts } from '../job/facts.ts';
import { type Job, SHARED } from '../job/job.ts';
import { Catalogue } from '../repository/catalogue.ts';
import { decryptingKey } from '../repository/encryption.ts';
import type { Manifest } from '../repository/manifest.ts';
import { obstacleToOpening } from './obstacle.ts';

/** Throws Permanent unless this Job has the key, and a server that opens the data. */
export async function assertOpens(backup: Manifest, { settings }: Pick<Job, 'settings'>): Promise<void> {
  decryptingKey(`backup ${backup.name}`, backup.encryption, settings);
  parseGtidSet(backup.gtidExecuted);
  const obstacle = obstacleToOpening(backup, await readFacts(join(settings.volume, SHARED.facts)));
  if (obstacle) throw new Permanent(obstacle);
}

/** Finds the backup as a restore would, and begins to download it. Throws Permanent or StoreError. */
export async function readBack(name: string, { settings, store, signal }: Job): Promise<void> {
  const catalogue = new Catalogue(store, settings.cluster);
  const run = await catalogue.backup(name, signal);
  if (!run)
    throw new Permanent(
      `backup ${name} was uploaded, but ${settings.place} does not list it: ${settings.storeField} must list new objects at once`,
    );
  const backup = await catalogue.manifestOf(run, signal);
  // as in a verification, messages name the fields of spec.backup
  await assertOpens(backup, { settings: { ...settings, verify: true } });
  for (const { key } of backup.objects.slice(-1))
    for await (const _ of store.get(catalogue.key(name, key), signal)) break;
}

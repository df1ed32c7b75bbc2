/**
 * Defines the backup features that the simulation combines with other features: backups with and without the
 * binlog archive, and a restore.
 */
import { claimName } from '../../../src/api/object-names-labels-and-ports.ts';
import type { JsonObject } from '../../../src/dev/fakes/kubernetes/index.ts';
import { DB } from '../scenarios/workloads.ts';
import type { Feature, Workload } from './feature.ts';
import { BUCKET } from './oracles.ts';
import type { Outage } from './outages.ts';
import type { Run } from './run.ts';
import { conditionIn, HOUR, isProtected, isStopped, MINUTE, mysqlIn, SECOND } from './site.ts';

const WITH_ARCHIVE = { store: { bucket: BUCKET, credentialsSecret: 's3' }, schedule: '0 * * * *' };
const WITHOUT_ARCHIVE = { ...WITH_ARCHIVE, continuous: false };

const backingUp = (backup: JsonObject) => (): Workload => ({ begin: (run) => run.change({ backup }) });

/**
 * Returns scenario steps that enable backups and, after the first backup, take down the archiver or the
 * object store. The outage `lasts` longer than the RPO.
 */
const disturbed = (backup: JsonObject, outage: Outage, lasts: number) => (): Workload => ({
  begin: async (run) => {
    run.change({ backup });
    await run.settle();
    run.outages.set(outage, true, run.world);
    run.act(outage);
  },
  end: async (run) => {
    await run.wait(lasts);
    run.outages.set(outage, false, run.world);
    run.act(`${outage} is over`);
  },
});

export const archive: Feature = {
  name: 'archive',
  shows: 'Fresh',
  plain: backingUp(WITH_ARCHIVE),
  troubles: {
    'archiver-away': disturbed(WITH_ARCHIVE, 'archiver-away', 25 * MINUTE),
    'store-hangs': disturbed(WITH_ARCHIVE, 'store-hangs', 25 * MINUTE),
  },
};

export const snapshots: Feature = {
  name: 'no-archive',
  shows: 'Fresh',
  plain: backingUp(WITHOUT_ARCHIVE),
  troubles: { 'store-away': disturbed(WITHOUT_ARCHIVE, 'store-away', 2 * HOUR + 15 * MINUTE) },
};

/** The largest number of members that any scenario has. */
const MOST_MEMBERS = 5;

/**
 * Acts as the user: once the object store is reachable again, deletes the failed restore Job, as the status
 * advises. Otherwise the operator would retry the restore only after an hour.
 */
function retryRestore({ world, outages }: Run): void {
  const [, job] = /503 .* delete the Job ([\w-]+)/.exec(conditionIn(world, 'Ready')?.message ?? '') ?? [];
  if (job && !outages.isStoreAway) world.delete('batch/v1', 'Job', { ...DB, name: job });
}

/**
 * Deletes the Mysql with its volumes, and restores it from its backups, provided that its Protected condition
 * is True. The restore may lose only writes that are newer than the RPO.
 */
async function replaceByRestore(run: Run, isPlanned: boolean): Promise<void> {
  const { world, client, oracles } = run;
  if (!run.spec.backup) run.change({ backup: WITH_ARCHIVE });
  await run.until(() => isProtected(world), 5 * MINUTE);
  const { isHibernated } = run;
  const { isIdle } = client;
  if (isPlanned && isProtected(world) && mysqlIn(world)?.spec.backup?.continuous === false) {
    run.act('a backup after the last write');
    client.isIdle = true;
    await run.wait(30 * SECOND);
    world.backUp(DB, 'db-backup-last');
    await run.wait(MINUTE);
  }
  if (isPlanned) {
    run.act('hibernate');
    run.hibernate(true);
    await run.until(
      () => isStopped(world) && conditionIn(world, 'Ready')?.reason === 'Hibernated',
      5 * MINUTE,
    );
  }
  client.isIdle = isIdle;
  if (!isProtected(world)) {
    run.act('no restore: it is not protected');
    return run.hibernate(isHibernated);
  }
  run.act('the Mysql and its volumes are deleted');
  const due = new Set(client.owed.filter((write) => oracles.isDue(write)));
  run.delete();
  for (let ordinal = 0; ordinal < MOST_MEMBERS; ordinal += 1)
    world.delete('v1', 'PersistentVolumeClaim', { ...DB, name: claimName(DB.name, ordinal) });
  await run.wait(MINUTE);
  client.keepOnly((write) => due.has(write));
  run.excuses.add(() => run.outages.isStoreAway);
  run.reactions.add(() => retryRestore(run));
  run.act('restore');
  run.change({ restore: {}, follow: null });
  run.hibernate(isHibernated);
  run.create();
}

export const restore: Feature = {
  name: 'restore',
  shows: 'Restoring',
  // The restored Mysql has no spec.follow, so do not expect the Ready reasons of a follower.
  hides: ['Following', 'Promoting', 'FollowBroken'],
  // Without a fault, the simulated user hibernates the Mysql before deleting and restoring it, as
  // docs/user/restore.md#restore-under-the-original-name describes.
  plain: () => ({ begin: (run) => replaceByRestore(run, true) }),
  troubles: { 'volumes-lost': () => ({ begin: (run) => replaceByRestore(run, false) }) },
};

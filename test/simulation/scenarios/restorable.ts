/**
 * Checks that a restore would recover all transactions of each simulated Mysql. The real restore code chooses
 * the backup and the binlog segments.
 */

import { isArchived, type Mysql } from '../../../src/api/mysql.ts';
import { refKey, refOf } from '../../../src/api/object-names-labels-and-ports.ts';
import { readSettings } from '../../../src/backup/job/settings.ts';
import { planRestore } from '../../../src/backup/restore/plan.ts';
import type { Buckets } from '../../../src/dev/fakes/backup/index.ts';
import { formatGtidSet, type GtidSet, parseGtidSet, subtract, union } from '../../../src/mysql/gtid.ts';
import { KEYS } from './workloads.ts';
import type { World } from './world.ts';

/**
 * Reports the transactions that a restore of a Protected Mysql would lack, and those that were purged before
 * they were archived. With `all`, it also checks the Mysqls that are not Protected.
 */
export async function notRestorable(world: World, { all = false } = {}): Promise<string[]> {
  const missing: string[] = [];
  for (const mysql of world.mysqls() as unknown as Mysql[]) {
    const ref = refOf(mysql);
    const primary = world.primary(ref);
    if (!primary || !isArchived(mysql) || !(all || isProtected(mysql))) continue;
    const lost = formatGtidSet(
      subtract(primary.volume.executed, await restorable(mysql, world.cluster.buckets, world)),
    );
    if (lost) missing.push(`${refKey(ref)} must be restorable, but a restore would lack ${lost}`);
  }
  for (const { pod, mysql, purged, buckets } of world.purges.filter(({ mysql }) => isArchived(mysql))) {
    const lost = formatGtidSet(subtract(purged, await restorable(mysql, buckets, world)));
    if (lost) missing.push(`${pod} purged ${lost}, which was not archived`);
  }
  return missing;
}

const isProtected = ({ status }: Mysql): boolean =>
  status?.conditions?.some((one) => one.type === 'Protected' && one.status === 'True') ?? false;

async function restorable({ metadata, spec }: Mysql, buckets: Buckets, { time }: World): Promise<GtidSet> {
  const env = {
    ...KEYS,
    STORE_BUCKET: spec.backup?.store.bucket,
    CLUSTER_NAMESPACE: metadata.namespace,
    CLUSTER_NAME: metadata.name,
  };
  const { signal } = new AbortController();
  const store = buckets.open(env);
  const { backup, segments } = await planRestore(
    { settings: readSettings(env), store, signal },
    new Date(time.now),
  );
  return union(parseGtidSet(backup.gtidExecuted), ...segments.map(({ added }) => parseGtidSet(added)));
}

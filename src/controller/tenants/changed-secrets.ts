/**
 * Detects changes to a MysqlDatabase's Secrets, by comparing their live versions with those in its status.
 */
import type { MysqlDatabase } from '../../api/database.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import {
  compareVersions,
  mergeVersions,
  type Versions,
  versionEntry,
} from '../../kubernetes/track-unwatched-object-versions.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';

/** The time limit for checking Secrets, which is half of a reconcile's deadline. */
const BUDGET_MS = 10_000;

/**
 * Returns the MysqlDatabases whose Secrets have changed. It never throws, because the next resync finds any
 * change that is missed here.
 */
export async function withChangedSecrets(
  objects: readonly MysqlDatabase[],
  { cluster, clock }: { readonly cluster: Cluster; readonly clock: () => Date },
  signal: AbortSignal,
): Promise<ReadonlySet<MysqlDatabase>> {
  const changed = new Set<MysqlDatabase>();
  const began = clock().getTime();
  // Start at a different object each time, or the time limit would always cut off the same ones.
  const first = began % objects.length;
  await forEachConcurrently([...objects.slice(first), ...objects.slice(0, first)], async (object) => {
    if (clock().getTime() - began > BUDGET_MS) return;
    const { metadata, status } = object;
    const found = compareVersions(metadata.namespace, status?.observedVersions ?? {}, cluster, signal);
    if ((await found.catch(() => undefined)) === 'changed') changed.add(object);
  });
  return changed;
}

/**
 * Returns the versions that the status records for these Secrets, or undefined if any is missing.
 *
 * Legacy (data of ab5f151): MysqlDatabase statuses of that release record no Secret versions, so their
 * connection Secrets are read again.
 */
export function recordedVersions(
  { status }: MysqlDatabase,
  secrets: readonly string[],
): Versions | undefined {
  const entries = Object.entries(status?.observedVersions ?? {}).filter(([key]) =>
    secrets.some((name) => key === `Secret/${name}`),
  );
  return entries.length === secrets.length ? Object.fromEntries(entries) : undefined;
}

/**
 * Returns the current versions of those Secrets that can be read. They are recorded after a failed write, so
 * that the resync notices when a conflicting Secret is deleted.
 */
export async function liveVersions(
  { metadata: { namespace } }: MysqlDatabase,
  secrets: readonly string[],
  cluster: Cluster,
  signal: AbortSignal,
): Promise<Versions> {
  const read = secrets.map((name) =>
    cluster.getMetadata('Secret', namespace, name, signal).then(
      (live) => versionEntry('Secret', name, live),
      () => undefined,
    ),
  );
  return mergeVersions(await Promise.all(read));
}

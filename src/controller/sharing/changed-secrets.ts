/** The versions of a MysqlDatabase's Secrets: as its status has them, and as they are. */
import type { MysqlDatabase } from '../../api/database.ts';
import type { Cluster } from '../../kubernetes/cluster.ts';
import { compareVersions, mergeVersions, type Versions, versionEntry } from '../../kubernetes/versions.ts';
import { eachAtOnce } from '../../util/at-once.ts';

/** Half of a reconcile's deadline. */
const BUDGET_MS = 10_000;

/** Never throws: the next resync asks again for what is missed here. */
export async function withChangedSecrets(
  objects: readonly MysqlDatabase[],
  { cluster, clock }: { readonly cluster: Cluster; readonly clock: () => Date },
  signal: AbortSignal,
): Promise<ReadonlySet<MysqlDatabase>> {
  const changed = new Set<MysqlDatabase>();
  const began = clock().getTime();
  // from another object each time, or the budget would always leave out the same ones
  const first = began % objects.length;
  await eachAtOnce([...objects.slice(first), ...objects.slice(0, first)], async (object) => {
    if (clock().getTime() - began > BUDGET_MS) return;
    const { metadata, status } = object;
    const found = compareVersions(metadata.namespace, status?.observedVersions ?? {}, cluster, signal);
    if ((await found.catch(() => undefined)) === 'changed') changed.add(object);
  });
  return changed;
}

/** Undefined: the status lacks one, as that of an earlier release does. */
export function recordedVersions(
  { status }: MysqlDatabase,
  secrets: readonly string[],
): Versions | undefined {
  const entries = Object.entries(status?.observedVersions ?? {}).filter(([key]) =>
    secrets.some((name) => key === `Secret/${name}`),
  );
  return entries.length === secrets.length ? Object.fromEntries(entries) : undefined;
}

/** Of those that can be read. After a failed write, they show when a Secret that was in the way has gone. */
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

/**
 * Builds and compares `status.observedVersions` of a Mysql or MysqlDatabase. Some objects are not watched, so
 * a reconcile records the versions that it has acted on, and the resync compares them with the live ones.
 */
import { Permanent } from '../errors.ts';
import type { Cluster, Kind, Live } from './client-interface.ts';

/**
 * Object versions by `Kind/name`. The objects are in the namespace of the Mysql or MysqlDatabase whose status
 * holds this map.
 */
export type Versions = Readonly<Record<string, string>>;

/**
 * The kinds that are not watched, and that the periodic resync therefore checks for changes. Deployments are
 * left out because a change shows in their pods, and ServiceAccounts because deleting one also deletes its
 * token Secret.
 */
export const COMPARED_KINDS: readonly Kind[] = ['Secret', 'ConfigMap', 'CronJob', 'Role', 'RoleBinding'];

type Metadata = Live['metadata'];

/**
 * Returns the version to record for an object, or '' if it does not exist. For a CronJob only changes of the
 * spec count, because the archiver keeps updating its annotations.
 */
function versionOf(kind: Kind, metadata: Metadata | undefined): string {
  if (!metadata) return '';
  return kind === 'CronJob' ? `${metadata.uid}/${metadata.generation}` : metadata.resourceVersion;
}

export const versionEntry = (kind: Kind, name: string, metadata: Metadata | undefined): Versions => ({
  [`${kind}/${name}`]: versionOf(kind, metadata),
});

export const mergeVersions = (all: readonly (Versions | undefined)[]): Versions => Object.assign({}, ...all);

/**
 * Compares the recorded versions with those of the live objects. Returns `forbidden` if the operator has no
 * access to the namespace. Throws Retryable or Permanent.
 */
export async function compareVersions(
  namespace: string,
  versions: Versions,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<'same' | 'changed' | 'forbidden'> {
  try {
    for (const [key, version] of Object.entries(versions)) {
      const kind = COMPARED_KINDS.find((one) => key.startsWith(`${one}/`));
      if (!kind) continue;
      const live = await cluster.getMetadata(kind, namespace, key.slice(kind.length + 1), signal);
      if (versionOf(kind, live) !== version) return 'changed';
    }
    return 'same';
  } catch (error) {
    if (error instanceof Permanent && error.code === 403) return 'forbidden';
    throw error;
  }
}

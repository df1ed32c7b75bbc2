/**
 * status.observedVersions of both kinds. Some objects cause no events, so a reconcile records the versions
 * that it has acted on, and the resync compares them with the live ones.
 */
import { Permanent } from '../errors.ts';
import type { Cluster, Kind, Live } from './cluster.ts';

/** By `Kind/name`, in the namespace of the object that has this status. */
export type Versions = Readonly<Record<string, string>>;

/** A Deployment's change shows in its pods, and a ServiceAccount's deletion takes its token Secret along. */
export const COMPARED_KINDS: readonly Kind[] = ['Secret', 'ConfigMap', 'CronJob', 'Role', 'RoleBinding'];

type Metadata = Live['metadata'];

/** Empty: there is no such object. The archiver keeps annotating a CronJob, so only its spec counts. */
function versionOf(kind: Kind, metadata: Metadata | undefined): string {
  if (!metadata) return '';
  return kind === 'CronJob' ? `${metadata.uid}/${metadata.generation}` : metadata.resourceVersion;
}

export const versionEntry = (kind: Kind, name: string, metadata: Metadata | undefined): Versions => ({
  [`${kind}/${name}`]: versionOf(kind, metadata),
});

export const mergeVersions = (all: readonly (Versions | undefined)[]): Versions => Object.assign({}, ...all);

/** `forbidden`: the installation gives no access to this namespace. Throws Retryable or Permanent. */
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

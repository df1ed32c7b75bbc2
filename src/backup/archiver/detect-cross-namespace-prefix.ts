/**
 * Detects a store prefix that leads into another namespace's backup folder. The check needs the Kubernetes
 * API, which alone knows whether a part of the prefix is a namespace.
 */
import type { Mysql } from '../../api/mysql.ts';
import { isNamespace } from '../../api/object-names-labels-and-ports.ts';
import { Permanent } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { foldersOf, isSameBucket, type StoreSpec } from './allowed-stores.ts';

/**
 * True if the store's prefix is inside the folder where a namespace other than `own` keeps backups. Throws
 * Retryable.
 */
export async function isCrossNamespacePrefix(
  own: string,
  store: StoreSpec,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<boolean> {
  const folders = foldersOf(store);
  for (const namespace of new Set(folders)) {
    if (namespace === own || !isNamespace(namespace)) continue;
    for (const { spec } of await mysqlsIn(namespace, cluster, signal)) {
      const theirs = spec.backup?.store;
      if (!theirs || !isSameBucket(theirs, store)) continue;
      if ([...foldersOf(theirs), namespace].every((folder, index) => folders[index] === folder)) return true;
    }
  }
  return false;
}

async function mysqlsIn(namespace: string, cluster: Cluster, signal: AbortSignal): Promise<readonly Mysql[]> {
  try {
    return await cluster.list('Mysql', namespace, {}, signal);
  } catch (error) {
    // An operator that is installed for selected namespaces may not list the others, and manages no Mysql
    // there.
    if (error instanceof Permanent && error.code === 403) return [];
    throw error;
  }
}

/**
 * Finds the edits of Mysqls whose events were missed. Knative replaces its event adapter whenever a namespace
 * is created or deleted, and a new adapter does not report earlier changes. It does send events about adapter
 * pods, so each of those makes the reconciler scan for unreconciled specs.
 */
import { type MysqlRef, refOf } from '../../api/object-names-labels-and-ports.ts';
import { hasUnreconciledEdit } from '../../api/source.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readSources } from '../../kubernetes/list-sources.ts';
import type { ReconcileResult } from '../../runtime/server/reconcile-result.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { unreconciledEdit } from './unreconciled-edits.ts';

/**
 * The number of Mysqls in each page of a list. It is small because a page shares the memory with running
 * reconciles.
 */
export const PAGE_SIZE = 200;

/**
 * Queues every Mysql and MysqlSource that has an unreconciled edit. Throws Retryable or Permanent if a list
 * fails.
 */
export async function enqueueMissedEdits(
  cluster: Cluster,
  enqueue: (ref: MysqlRef) => void,
  signal: AbortSignal,
  enqueueSource: (ref: MysqlRef) => void = () => undefined,
): Promise<ReconcileResult> {
  let missed = 0;
  for await (const page of cluster.pages('Mysql', { limit: PAGE_SIZE }, signal))
    for (const mysql of page.filter(unreconciledEdit)) {
      missed += 1;
      enqueue(refOf(mysql));
    }
  for (const source of await readSources(cluster, undefined, signal))
    if (hasUnreconciledEdit(source)) enqueueSource(refOf(source));
  const message = `the adapter was replaced: found unreconciled changes in ${countWithNoun(missed, 'Mysql')}`;
  return { state: 'Resynced', message, uid: undefined, writes: 0, again: false, failure: undefined };
}

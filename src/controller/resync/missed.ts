/**
 * Knative replaces its adapter whenever a namespace comes or goes, and a new adapter says nothing about what happened before it started. It does
 * report the pods of adapters. So each of those events has the function look for specs that it has not seen.
 */
import { type MysqlRef, refOf } from '../../api/names.ts';
import type { Cluster } from '../../kubernetes/cluster.ts';
import type { ReconcileResult } from '../../runtime/server/result.ts';
import { unanswered } from './unanswered.ts';

/** Small, because a page has to fit beside the reconciles under way. */
export const PAGE = 200;

/** Throws Retryable or Permanent. */
export async function findMissed(
  cluster: Cluster,
  enqueue: (ref: MysqlRef) => void,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  let missed = 0;
  for await (const page of cluster.pages('Mysql', { limit: PAGE }, signal))
    for (const mysql of page.filter(unanswered)) {
      missed += 1;
      enqueue(refOf(mysql));
    }
  const message = `the adapter was replaced: ${missed} Mysqls have changes that are not reconciled`;
  return { state: 'Resynced', message, uid: undefined, writes: 0, again: false, failure: undefined };
}

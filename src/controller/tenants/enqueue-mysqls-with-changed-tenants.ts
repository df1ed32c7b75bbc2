/** Handles an event about any MysqlDatabase, by scanning all of them for changes. */
import type { Mysql } from '../../api/mysql.ts';
import { asFailure } from '../../errors.ts';
import type { ReconcileResult } from '../../runtime/server/reconcile-result.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';
import type { Sources } from '../observe/observe.ts';
import { PAGE_SIZE } from '../resync/missed-events.ts';
import { TenantChangeDetector } from '../resync/tenant-changes.ts';
import { notShared, writeStatus } from './status.ts';

/**
 * Queues the Mysqls whose tenants have changed, and sets NotShared on the MysqlDatabases that no Mysql
 * admits. Throws Retryable or Permanent if either kind cannot be listed.
 */
export async function enqueueMysqlsWithChangedTenants(
  sources: Pick<Sources, 'cluster' | 'clock'>,
  enqueue: (mysql: Mysql) => void,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  const survey = await TenantChangeDetector.begin(sources.cluster, signal);
  let changed = 0;
  let writes = 0;
  for await (const page of survey ? sources.cluster.pages('Mysql', { limit: PAGE_SIZE }, signal) : [])
    for (const mysql of page) {
      if ((await survey?.check(mysql, signal)) !== 'changed') continue;
      changed += 1;
      enqueue(mysql);
    }
  let failure = survey?.failure;
  await forEachConcurrently(survey?.newlyRefused ?? [], async (object) => {
    try {
      await writeStatus(object, notShared(object), sources, signal);
      writes += 1;
    } catch (error) {
      failure = asFailure(error);
    }
  });
  const message = `${changed} Mysqls have MysqlDatabases that are not reconciled`;
  return { state: 'Resynced', message, uid: undefined, writes, again: false, failure };
}

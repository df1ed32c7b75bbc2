/** Handles an event about any MysqlDatabase, by scanning all of them for changes. */
import type { MysqlDatabase } from '../../api/database.ts';
import type { Mysql } from '../../api/mysql.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { ReconcileResult } from '../../runtime/server/reconcile-result.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';
import type { Sources } from '../observe/observe.ts';
import { PAGE_SIZE } from '../resync/missed-events.ts';
import { TenantChangeDetector } from '../resync/tenant-changes.ts';
import { notShared, recordDropRequest, writeStatus } from './status.ts';

/**
 * Queues the Mysqls whose tenants have changed, records their drop requests, and sets NotShared on the
 * MysqlDatabases that no Mysql admits. Throws Retryable or Permanent if either kind cannot be listed.
 */
export async function enqueueMysqlsWithChangedTenants(
  sources: Pick<Sources, 'cluster' | 'clock'>,
  enqueue: (mysql: Mysql) => void,
  signal: AbortSignal,
): Promise<ReconcileResult> {
  const survey = await TenantChangeDetector.begin(sources.cluster, signal);
  let changed = 0;
  let writes = 0;
  let failure: Failure | undefined;
  const writeEach = (objects: readonly MysqlDatabase[], write: (one: MysqlDatabase) => Promise<boolean>) =>
    forEachConcurrently(objects, async (object) => {
      try {
        if (await write(object)) writes += 1;
      } catch (error) {
        failure = asFailure(error);
      }
    });
  for await (const page of survey ? sources.cluster.pages('Mysql', { limit: PAGE_SIZE }, signal) : [])
    for (const mysql of page) {
      if ((await survey?.check(mysql, signal)) !== 'changed') continue;
      changed += 1;
      await writeEach(survey?.servedBy(mysql) ?? [], (one) =>
        recordDropRequest(one, sources.cluster, signal),
      );
      enqueue(mysql);
    }
  failure ??= survey?.failure;
  await writeEach(survey?.newlyRefused ?? [], (one) => writeStatus(one, notShared(one), sources, signal));
  const message = `found unreconciled MysqlDatabases of ${countWithNoun(changed, 'Mysql')}`;
  return { state: 'Resynced', message, uid: undefined, writes, again: false, failure };
}

/**
 * Looks up the Mysql to which a Job belongs. An event has only the Job's name, and a user who creates a Job
 * from a CronJob can choose any name.
 */
import { LABEL, type MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';

/**
 * The timeout of the lookup. Knative's adapter sends events one at a time, and the next may report a lost
 * primary.
 */
const TIMEOUT_MS = 2_000;
/**
 * The maximum number of concurrent lookups. Anyone can post events, and these reads bypass the work queue.
 */
const MAX_CONCURRENT = 4;

/**
 * Returns a function that looks up a Job's Mysql. That function never rejects: it resolves with undefined if
 * the Job is gone, is not ours or cannot be read now.
 */
export function jobOwnerFrom(cluster: Cluster): (job: MysqlRef) => Promise<MysqlRef | undefined> {
  let underWay = 0;
  return async ({ namespace, name }) => {
    if (underWay >= MAX_CONCURRENT) return undefined;
    underWay += 1;
    const job = await cluster
      .get('Job', namespace, name, AbortSignal.timeout(TIMEOUT_MS))
      .catch(() => undefined);
    underWay -= 1;
    const owner = job?.spec?.template.metadata?.labels?.[LABEL.jobOf];
    return owner ? { namespace, name: owner } : undefined;
  };
}

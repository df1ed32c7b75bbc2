/** Defines the kinds of work that an event can put into the queue. */
import { DATABASE_PLURAL, GROUP, type MysqlRef, refKey } from '../../api/object-names-labels-and-ports.ts';
import { sourceSubject } from '../../api/source.ts';

/**
 * A job that searches all Mysqls for those that need a reconcile.
 * - `scanTenants` finds the Mysqls whose tenants have changed.
 * - `scanMissedEvents` finds those whose events were lost while the ApiServerSource's adapter was replaced.
 *   Its `namespace` is the adapter's.
 */
export type ScanJob =
  { readonly kind: 'scanTenants' } | { readonly kind: 'scanMissedEvents'; readonly namespace: string };

export type QueueJob =
  | { readonly kind: 'reconcile'; readonly ref: MysqlRef }
  | { readonly kind: 'reconcileSource'; readonly ref: MysqlRef }
  | ScanJob;

export const reconcileJob = (ref: MysqlRef): QueueJob => ({ kind: 'reconcile', ref });

/**
 * The placeholder subject of the CloudEvent with which the resync CronJob requests a check of all
 * MysqlDatabases for changes. It cannot name a Mysql, because no Mysql has a dot in its name.
 */
export const TENANT_SCAN_SUBJECT: MysqlRef = { namespace: 'all', name: `${DATABASE_PLURAL}.${GROUP}` };

/** Returns the name of a job in the queue and in the log. Waiting jobs with the same key are merged. */
export const keyOfJob = (job: QueueJob): string => refKey(subjectOfJob(job));

/** Returns the namespace whose share of the workers the job uses. */
export const namespaceOfJob = (job: QueueJob): string => subjectOfJob(job).namespace;

/** Returns the namespace and name under which the job is queued and logged. */
export function subjectOfJob(job: QueueJob): MysqlRef {
  switch (job.kind) {
    case 'reconcile':
      return job.ref;
    case 'reconcileSource':
      return sourceSubject(job.ref);
    case 'scanTenants':
      return TENANT_SCAN_SUBJECT;
    case 'scanMissedEvents':
      return { namespace: job.namespace, name: '*' };
  }
}

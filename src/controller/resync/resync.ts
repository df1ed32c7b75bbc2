/**
 * Runs the resync once. It lists all Mysqls, StatefulSets and pods in pages, and sends the reconciler an
 * event for each Mysql that may not have converged. It changes no object itself.
 *
 * It also sends the archiver an event for each Mysql whose binlog archive is behind, because the events of
 * the primary's agent may be lost. Every other Mysql with an archive gets one twice an hour, so that its
 * bucket is checked even while nothing is written.
 *
 * Legacy (pods of 256a944): Agents of that release never call the archiver, so only the resync's events
 * get their binary logs archived.
 */

import { conditionOf, isArchived, type Mysql } from '../../api/mysql.ts';
import { LABEL, type MysqlRef, refKey, refOf } from '../../api/object-names-labels-and-ports.ts';
import { isAsleep } from '../../api/sleep-state-annotation.ts';
import { sourceSubject } from '../../api/source.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import type { Post } from '../../runtime/event/post.ts';
import { TENANT_SCAN_SUBJECT } from '../../runtime/event/queue-job-types.ts';
import { UnwatchedChangeDetector } from './detect-changed-unwatched-objects.ts';
import { isHourlyReconcileSlot } from './hourly-reconcile-slots.ts';
import { reasonToReconcile } from './needs-reconcile.ts';
import { SourceChangeDetector } from './source-changes.ts';
import { TenantChangeDetector } from './tenant-changes.ts';
import { WorkloadSummaries } from './workload-summary.ts';

export interface ResyncOptions {
  readonly cluster: Cluster;
  readonly post: Post;
  /** Posts an event to the archiver. Undefined if no archiver is installed. */
  readonly postToArchive?: Post | undefined;
  readonly clock: () => Date;
  /** The digest of the agent's code in this image, if it is known. */
  readonly agentBuild?: string | undefined;
  /** The interval between two runs of the resync, in minutes. */
  readonly period: number;
  /** The maximum number of events that await a response at the same time. */
  readonly concurrency: number;
  /** If true, every Mysql gets an event, even if it has converged. */
  readonly all: boolean;
  /** Called for each event that could not be delivered. */
  readonly onUndelivered: (ref: MysqlRef, why: string) => void;
}

export interface ResyncResult {
  readonly mysqls: number;
  readonly settled: number;
  readonly delivered: number;
  readonly undelivered: number;
  /** The number of Mysqls whose binlog archive is behind. */
  readonly late: number;
  /**
   * The number of Mysqls and MysqlDatabases whose Secrets could not be checked for changes. Absent if zero.
   */
  readonly uncompared?: number;
  /** A message that says which checks the run had to skip, and why. */
  readonly failure?: string;
}

/**
 * The number of objects in each page of a list, which is the default of Kubernetes' own clients. A page of
 * pods is about a megabyte.
 */
const PAGE_SIZE = 500;
const OPERATOR_LABELS = { [LABEL.app]: 'mysql', [LABEL.managedBy]: 'mysql-operator' };

/**
 * Runs the resync and returns its counts. Throws Retryable or Permanent if Mysqls, StatefulSets or pods
 * cannot be listed, possibly after some events have been posted.
 */
export async function resync(options: ResyncOptions, signal: AbortSignal): Promise<ResyncResult> {
  const { cluster, post, postToArchive, clock, period, concurrency, all, onUndelivered } = options;
  const now = clock();
  const summaries = new WorkloadSummaries();
  const sources = new SourceChangeDetector();
  const tally = { mysqls: 0, settled: 0, delivered: 0, undelivered: 0 };
  let failure: Failure | undefined;
  const [survey] = await Promise.all([
    TenantChangeDetector.begin(cluster, signal).catch((error: unknown): undefined => {
      failure = asFailure(error);
    }),
    each(cluster.pages('StatefulSet', { labels: OPERATOR_LABELS, limit: PAGE_SIZE }, signal), (set) =>
      summaries.addStatefulSet(set),
    ),
    each(cluster.pages('Pod', { labels: OPERATOR_LABELS, limit: PAGE_SIZE }, signal), (pod) => {
      summaries.addPod(pod);
      sources.addPod(pod);
    }),
    sources.list(cluster, signal),
  ]);

  const needsReconcile = (mysql: Mysql): boolean =>
    all ||
    isHourlyReconcileSlot(mysql.metadata.uid ?? '', now, period) ||
    reasonToReconcile(mysql, summaries.get(refKey(refOf(mysql))), now, options.agentBuild) !== undefined;
  const deliver = async (ref: MysqlRef): Promise<void> => {
    const why = await post(ref, signal);
    tally[why === undefined ? 'delivered' : 'undelivered'] += 1;
    if (why !== undefined) onUndelivered(ref, why);
  };
  const underWay = new Set<Promise<unknown>>();
  const begin = async (work: Promise<unknown>): Promise<void> => {
    const one = work.finally(() => underWay.delete(one));
    underWay.add(one);
    if (underWay.size >= concurrency) await Promise.race(underWay);
  };
  const versions = new UnwatchedChangeDetector();
  const late: MysqlRef[] = [];
  const toCheck: MysqlRef[] = [];
  for await (const page of cluster.pages('Mysql', { limit: PAGE_SIZE }, signal)) {
    for (const mysql of page) {
      // A Mysql that is being deleted is left to garbage collection.
      if (mysql.metadata.deletionTimestamp) continue;
      tally.mysqls += 1;
      sources.addMysql(mysql);
      if (mysql.status?.backup?.behindSince && !isDown(mysql)) late.push(refOf(mysql));
      else if (isArchived(mysql) && (all || isCheckDue(mysql, now, period))) toCheck.push(refOf(mysql));
      if (!(await survey?.check(mysql, signal)) && !needsReconcile(mysql)) {
        tally.settled += 1;
        versions.add(mysql, survey?.servedBy(mysql));
        continue;
      }
      await begin(deliver(refOf(mysql)));
    }
  }
  if (survey?.newlyRefused.length) await begin(deliver(TENANT_SCAN_SUBJECT));
  const isDue = (uid: string): boolean => all || isHourlyReconcileSlot(uid, now, period);
  for (const ref of sources.toReconcile(isDue)) await begin(deliver(sourceSubject(ref)));
  // Comparing versions takes a request for each object, so it comes after the other events have been sent.
  const { changed, uncompared, failure: unread } = await versions.compare(cluster, signal);
  tally.settled -= changed.size;
  for (const ref of changed) await begin(deliver(ref));
  // The archiver's events come last, because it responds only after doing its work. Its failures do not count
  // as failures of the resync.
  if (postToArchive) for (const ref of [...late, ...toCheck]) await begin(postToArchive(ref, signal));
  await Promise.all(underWay);
  failure ??= survey?.failure;
  return {
    ...tally,
    late: late.length,
    ...(uncompared > 0 && { uncompared }),
    ...(sources.failure && { failure: `MysqlSources were not checked: ${sources.failure.message}` }),
    ...(unread && { failure: `Secrets were not compared: ${unread.message}` }),
    ...(failure && { failure: `MysqlDatabases were not checked: ${failure.message}` }),
  };
}

const HALF_HOUR_MS = 1_800_000;

/**
 * True if the archiver should check this Mysql's bucket in this run. Two checks an hour leave time for a
 * finding to reach the status within the hour. A check that has failed is repeated in every run, because the
 * agent of an idle Mysql would not call again.
 */
function isCheckDue(mysql: Mysql, now: Date, period: number): boolean {
  const times = [now, new Date(now.getTime() + HALF_HOUR_MS)];
  return (
    times.some((time) => isHourlyReconcileSlot(mysql.metadata.uid ?? '', time, period)) ||
    (conditionOf(mysql.status, 'Protected')?.reason === 'ArchiveFailed' && !isDown(mysql))
  );
}

/** True if the Mysql is asleep or hibernated, so the archiver has no member to read from. */
const isDown = (mysql: Mysql): boolean =>
  isAsleep(mysql) || conditionOf(mysql.status, 'Ready')?.reason === 'Hibernated';

async function each<T>(pages: AsyncIterable<readonly T[]>, add: (item: T) => void): Promise<void> {
  for await (const page of pages) for (const item of page) add(item);
}

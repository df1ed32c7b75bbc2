/**
 * One run of the resync. It reads all Mysqls, their StatefulSets and their pods, in pages, and posts an event for each Mysql that it cannot
 * prove converged. It changes nothing itself: that is the function's work, as after every other event. The archive function gets an event for each whose
 * binary log is archived late: the agent of its primary may be older than the archive, or its events may be lost.
 */

import { conditionOf, type Mysql } from '../../api/mysql.ts';
import { LABEL, type MysqlRef, refKey, refOf } from '../../api/names.ts';
import { isAsleep } from '../../api/sleep.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/cluster.ts';
import type { Post } from '../../runtime/event/post.ts';
import { TENANT_SCAN_SUBJECT } from '../../runtime/event/queue-job.ts';
import { DatabaseSurvey } from './databases.ts';
import { reasonToReconcile } from './due.ts';
import { hasTurn } from './schedule.ts';
import { Summaries } from './summary.ts';
import { VersionSurvey } from './versions.ts';

export interface ResyncOptions {
  readonly cluster: Cluster;
  readonly post: Post;
  /** To the archive function. Undefined: there is none. */
  readonly postToArchive?: Post | undefined;
  readonly clock: () => Date;
  /** Of the agent in this image. Undefined: unknown. */
  readonly agentBuild?: string | undefined;
  /** Minutes between runs. */
  readonly period: number;
  /** The most events that may wait for their answer at once. */
  readonly concurrency: number;
  /** Post an event for every Mysql, converged or not. */
  readonly all: boolean;
  /** Called for each event that could not be delivered. */
  readonly onUndelivered: (ref: MysqlRef, why: string) => void;
}

export interface ResyncResult {
  readonly mysqls: number;
  readonly settled: number;
  readonly delivered: number;
  readonly undelivered: number;
  /** Mysqls whose binary log is archived late. */
  readonly late: number;
  /** Mysqls and MysqlDatabases whose Secrets were not compared, if any. */
  readonly uncompared?: number;
  /** What the run had to leave out, and why. */
  readonly failure?: string;
}

/** The default of Kubernetes' own clients. A page of so many pods is about a megabyte. */
const PAGE = 500;
const OURS = { [LABEL.app]: 'mysql', [LABEL.managedBy]: 'mysql-operator' };

/** Throws Retryable or Permanent when it cannot list Mysqls, StatefulSets or pods. Events that it has posted by then stay posted. */
export async function resync(options: ResyncOptions, signal: AbortSignal): Promise<ResyncResult> {
  const { cluster, post, postToArchive, clock, period, concurrency, all, onUndelivered } = options;
  const now = clock();
  const summaries = new Summaries();
  const tally = { mysqls: 0, settled: 0, delivered: 0, undelivered: 0 };
  let failure: Failure | undefined;
  const [survey] = await Promise.all([
    DatabaseSurvey.begin(cluster, signal).catch((error: unknown): undefined => {
      failure = asFailure(error);
    }),
    each(cluster.pages('StatefulSet', { labels: OURS, limit: PAGE }, signal), (set) =>
      summaries.addStatefulSet(set),
    ),
    each(cluster.pages('Pod', { labels: OURS, limit: PAGE }, signal), (pod) => summaries.addPod(pod)),
  ]);

  const needsReconcile = (mysql: Mysql): boolean =>
    all ||
    hasTurn(mysql.metadata.uid ?? '', now, period) ||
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
  const versions = new VersionSurvey();
  const late: MysqlRef[] = [];
  for await (const page of cluster.pages('Mysql', { limit: PAGE }, signal)) {
    for (const mysql of page) {
      // is being deleted: garbage collection does the rest
      if (mysql.metadata.deletionTimestamp) continue;
      tally.mysqls += 1;
      if (mysql.status?.backup?.behindSince && !isDown(mysql)) late.push(refOf(mysql));
      if (!(await survey?.check(mysql, signal)) && !needsReconcile(mysql)) {
        tally.settled += 1;
        versions.add(mysql, survey?.servedBy(mysql));
        continue;
      }
      await begin(deliver(refOf(mysql)));
    }
  }
  if (survey?.unanswered.length) await begin(deliver(TENANT_SCAN_SUBJECT));
  // after the other events, which must not wait for so many requests
  const { changed, uncompared, failure: unread } = await versions.compare(cluster, signal);
  tally.settled -= changed.size;
  for (const ref of changed) await begin(deliver(ref));
  // last, because the archive function answers when it has done its work. Whether it could do it says nothing about this run
  if (postToArchive) for (const ref of late) await begin(postToArchive(ref, signal));
  await Promise.all(underWay);
  failure ??= survey?.failure;
  return {
    ...tally,
    late: late.length,
    ...(uncompared > 0 && { uncompared }),
    ...(unread && { failure: `Secrets were not compared: ${unread.message}` }),
    ...(failure && { failure: `MysqlDatabases were not checked: ${failure.message}` }),
  };
}

/** The archiver has nobody to ask. */
const isDown = (mysql: Mysql): boolean =>
  isAsleep(mysql) || conditionOf(mysql.status, 'Ready')?.reason === 'Hibernated';

async function each<T>(pages: AsyncIterable<readonly T[]>, add: (item: T) => void): Promise<void> {
  for await (const page of pages) for (const item of page) add(item);
}

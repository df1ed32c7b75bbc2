/**
 * Determines the phase of a restore. Only a Mysql without data is restored, so any volume claim that the
 * restore did not create blocks it.
 */

import { controllerOf } from '../../../api/kubernetes-object.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { containerStatusesOf } from '../../../api/pod-termination-times.ts';
import { type Identity, identityOf } from '../../../kubernetes/client-interface.ts';
import { jobOutcomeOfPod } from '../../facts/finished-job-outcomes.ts';
import type { PendingJob } from '../../facts/pending-jobs.ts';
import { hasNode } from '../../observe/find-stalled-jobs.ts';
import { mayRestore } from '../../observe/jobs.ts';
import type { Observed } from '../../observe/observed.ts';
import { ADOPT_CONTAINER, isScriptedSeed, restoredFrom, restoreId } from './desired-restore.ts';

export type Restore =
  /**
   * Existing volume claims may hold data, and block the restore. `leaving` is true if all of them are being
   * deleted.
   */
  | { readonly is: 'blocked'; readonly claims: readonly string[]; readonly leaving: boolean }
  | { readonly is: 'unclaimed' }
  | { readonly is: 'unstarted' }
  /**
   * The Job must be replaced: it was created for another spec, needs scripts that no longer exist, or is
   * being deleted.
   */
  | { readonly is: 'outdated'; readonly job: Identity }
  | {
      readonly is: 'running';
      readonly percent: number | undefined;
      /** True once the data is copied and the Job has gone on to start a server on it. */
      readonly isCopied: boolean;
      readonly trouble: string | undefined;
    }
  | { readonly is: 'pending'; readonly why: string }
  | { readonly is: 'failed'; readonly why: string }
  /**
   * The volume holds the restored data. The claim must be annotated as restored before the StatefulSet is
   * created.
   */
  | { readonly is: 'filled'; readonly claim: Identity };

/** Returns the phase of the restore, or undefined if none is requested or it is complete. */
export function restoreOf(
  { mysql, claims, jobs }: Observed,
  pendingJobs: readonly PendingJob[],
): Restore | undefined {
  if (!mayRestore(mysql)) return undefined;
  const marks = claims[0]?.metadata.annotations ?? {};
  if (marks[ANNOTATION.restored] === restoredFrom(mysql)) return undefined;
  const others = claims.filter(({ metadata }) => !metadata.annotations?.[ANNOTATION.restoring]);
  if (others.length > 0) {
    return {
      is: 'blocked',
      claims: others.map(({ metadata }) => metadata.name),
      leaving: others.every(({ metadata }) => metadata.deletionTimestamp),
    };
  }
  const [claim] = claims;
  if (!claim) return { is: 'unclaimed' };
  const job = jobs.restore;
  if (!job) return { is: 'unstarted' };
  if (job.metadata.deletionTimestamp || job.metadata.annotations?.[ANNOTATION.restoring] !== restoreId(mysql))
    return { is: 'outdated', job: identityOf('Job', job) };
  const pods = jobs.pods.filter((pod) => controllerOf(pod)?.uid === job.metadata.uid);
  const holds = (wanted: string) =>
    job.status?.conditions?.find(({ type, status }) => type === wanted && status === 'True');
  // Check the Job's condition too, because a finished pod may be deleted before a reconcile sees it.
  if (holds('Complete') || pods.some(({ status }) => status?.phase === 'Succeeded'))
    return { is: 'filled', claim: identityOf('PersistentVolumeClaim', claim) };
  const failures = pods.flatMap((pod) => jobOutcomeOfPod(pod) ?? []).sort((a, b) => a.endedAt - b.endedAt);
  const last = failures.at(-1)?.outcome;
  const why = last && 'failed' in last ? last.failed.message : undefined;
  const end = holds('Failed');
  const running = pods.find(({ status }) => status?.phase === 'Pending' || status?.phase === 'Running');
  const pending = pendingJobs.find(({ name }) => name === job.metadata.name);
  // Any spec change, such as one of spec.resources, may fix a failing Job. So replace a Job from an older
  // generation, but only if it has failed or is not running, so that no progress is lost.
  const isSeedBetweenTries = mysql.spec.follow && failures.length > 0 && !running;
  const hasNoWork = end || isSeedBetweenTries || (pending && !(running && hasNode(running)));
  const madeFrom = Number(job.metadata.annotations?.[ANNOTATION.generation] ?? 0);
  const cannotRetry = isScriptedSeed(job) && hasNoWork;
  if (cannotRetry || (hasNoWork && madeFrom < mysql.metadata.generation))
    return { is: 'outdated', job: identityOf('Job', job) };
  if (end) return { is: 'failed', why: why ?? end.message ?? 'its Job has failed' };
  if (pending) return { is: 'pending', why: pending.message };
  const trouble = running ? undefined : why;
  const { state } =
    (running && containerStatusesOf(running).find(({ name }) => name === ADOPT_CONTAINER)) ?? {};
  const isCopied = (state?.running ?? state?.terminated) !== undefined;
  return { is: 'running', percent: jobs.percent, isCopied, trouble };
}

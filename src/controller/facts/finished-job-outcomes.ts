/** Reads the outcomes of finished backup, verification and restore Jobs from their pods. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { controllerOf } from '../../api/kubernetes-object.ts';
import { ANNOTATION, LABEL } from '../../api/object-names-labels-and-ports.ts';
import { containerStatusesOf, finishedAtMs } from '../../api/pod-termination-times.ts';
import { parseTerminationMessage, type TerminationMessage } from '../../backup/status/termination-message.ts';
import type { Live } from '../../kubernetes/client-interface.ts';
import { redactedLog } from '../../mysql/sql/redact.ts';
import { JOB_SERVER_CONTAINER } from '../desired/job-step-types.ts';

export interface JobRun {
  /** The kind of Job: `backup`, `verify` or `restore`. */
  readonly job: string;
  /** When the pod ended, in milliseconds since 1970. */
  readonly endedAt: number;
  readonly outcome: TerminationMessage;
  /**
   * A digest of the backup destination that the Job used: the object store and the name of the encryption
   * Secret.
   */
  readonly place: string | undefined;
  /** The name of the Job that owns the pod. */
  readonly owner: string | undefined;
}

const REASONS = { backup: 'BackupFailed', verify: 'VerifyFailed', restore: 'RestoreFailed' } as const;

/**
 * True if the pod was deleted by a drain, a preemption or the loss of its node. A pod that the kubelet evicts
 * is not deleted, and is reported as a failure, because it may itself have exhausted the node.
 */
const isDisplaced = ({ metadata, status }: Live<Pod>): boolean =>
  metadata.deletionTimestamp !== undefined &&
  (status?.conditions?.some((one) => one.type === 'DisruptionTarget' && one.status === 'True') ?? false);

/**
 * Returns the outcome of a Job's pod. Undefined while the pod runs, if a disruption such as a drain deleted
 * it, and for a restore that succeeded without a termination message.
 */
export function jobOutcomeOfPod(pod: Live<Pod>): JobRun | undefined {
  const { metadata, status } = pod;
  const job = metadata.labels?.[LABEL.job] ?? '';
  const endedAt = finishedAtMs(pod);
  if (!isJob(job) || !status || endedAt === 0) return undefined;
  const run = {
    job,
    endedAt,
    place: metadata.annotations?.[ANNOTATION.place],
    owner: controllerOf(pod)?.name,
  };
  const failure = (message: string): JobRun => ({
    ...run,
    outcome: { failed: { reason: REASONS[job], message } },
  });
  // Ignore the exit code of a native sidecar, which is killed when the Job's steps are over.
  const isSidecar = (name: string): boolean =>
    pod.spec?.initContainers?.find((one) => one.name === name)?.restartPolicy === 'Always';
  const ends = containerStatusesOf(pod).flatMap(({ name, state }) =>
    state?.terminated && !isSidecar(name) ? [{ name, ...state.terminated }] : [],
  );
  if (status.phase === 'Succeeded') {
    // The outcome is the last step's termination message. The container that runs a temporary mysqld beside
    // that step writes none.
    //
    // Legacy (pods of ab5f151): The scripts of that release finish a restore before the Job's last step, so
    // the last step that wrote a termination message counts.
    const last = ends.findLast(
      ({ name, message }) => name !== JOB_SERVER_CONTAINER && (message || job !== 'restore'),
    );
    const outcome = parseTerminationMessage(last?.message ?? '');
    if (outcome || job === 'restore') return outcome && { ...run, outcome };
    return failure('it exited without a termination message');
  }
  if (isDisplaced(pod)) return undefined;
  const failures = ends.filter(({ exitCode }) => exitCode !== 0);
  // If several containers have failed, prefer one with a termination message, because a step's message also
  // describes a failure of the mysqld beside it. An OOM kill comes first, because the step cannot see that
  // cause.
  const failed =
    failures.find(({ reason }) => reason === 'OOMKilled') ??
    failures.find(({ message }) => message) ??
    failures[0];
  const reported = parseTerminationMessage(failed?.message ?? '');
  if (reported && 'failed' in reported)
    return {
      ...run,
      outcome: { failed: { ...reported.failed, message: redactedLog(reported.failed.message) } },
    };
  const message =
    failed?.message?.trim() ||
    (failed && `${failed.name} ended with ${failed.exitCode}${failed.reason ? ` (${failed.reason})` : ''}`) ||
    // The pod was evicted or has exceeded its deadline.
    [status.reason, status.message].filter(Boolean).join(': ') ||
    'its pod was ended from outside';
  return failure(redactedLog(message));
}

/**
 * Returns the unfinished pods of one kind of Job. Deleted pods are left out, because on a lost node they may
 * never end, and must not hold up the next backup.
 */
export const runningPods = (pods: readonly Live<Pod>[], job: keyof typeof REASONS): readonly Live<Pod>[] =>
  pods.filter(
    (pod) =>
      pod.metadata.labels?.[LABEL.job] === job && finishedAtMs(pod) === 0 && !pod.metadata.deletionTimestamp,
  );

const isJob = (job: string): job is keyof typeof REASONS => job in REASONS;

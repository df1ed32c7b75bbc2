/** The runs of backup Jobs that have ended, as their pods tell. */

import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { containersOf, endOf } from '../../api/ended.ts';
import { controllerOf } from '../../api/live.ts';
import { ANNOTATION, LABEL } from '../../api/names.ts';
import { parseTerminationMessage, type TerminationMessage } from '../../backup/status/termination-message.ts';
import type { Live } from '../../kubernetes/cluster.ts';
import { redactedLog } from '../../mysql/sql/redact.ts';
import { JOB_SERVER_CONTAINER } from '../desired/job-step.ts';

export interface Run {
  /** `backup`, `verify` or `restore`. */
  readonly job: string;
  /** In milliseconds since 1970. */
  readonly endedAt: number;
  readonly outcome: TerminationMessage;
  /** The store and the key that it worked with, as a digest. */
  readonly place: string | undefined;
  /** The name of its Job. */
  readonly owner: string | undefined;
}

const REASONS = { backup: 'BackupFailed', verify: 'VerifyFailed', restore: 'RestoreFailed' } as const;

/** By a drain, a preemption or a lost node. A pod that the kubelet ends is not deleted, and is reported: it may itself have exhausted the node. */
const isDisplaced = ({ metadata, status }: Live<Pod>): boolean =>
  metadata.deletionTimestamp !== undefined &&
  (status?.conditions?.some((one) => one.type === 'DisruptionTarget' && one.status === 'True') ?? false);

/** Undefined while the pod runs, when it was displaced, and for a pod that ended well without a word: a restore has none to say. */
export function runOf(pod: Live<Pod>): Run | undefined {
  const { metadata, status } = pod;
  const job = metadata.labels?.[LABEL.job] ?? '';
  const endedAt = endOf(pod);
  if (!isJob(job) || !status || endedAt === 0) return undefined;
  const run = {
    job,
    endedAt,
    place: metadata.annotations?.[ANNOTATION.place],
    owner: controllerOf(pod)?.name,
  };
  const failure = (message: string): Run => ({
    ...run,
    outcome: { failed: { reason: REASONS[job], message } },
  });
  // a native sidecar is killed when the steps are over, so its exit code says nothing
  const isSidecar = (name: string): boolean =>
    pod.spec?.initContainers?.find((one) => one.name === name)?.restartPolicy === 'Always';
  const ends = containersOf(pod).flatMap(({ name, state }) =>
    state?.terminated && !isSidecar(name) ? [{ name, ...state.terminated }] : [],
  );
  if (status.phase === 'Succeeded') {
    // the private server beside a last step says nothing, and the scripts of an earlier release end a restore in an earlier step
    const last = ends.findLast(
      ({ name, message }) => name !== JOB_SERVER_CONTAINER && (message || job !== 'restore'),
    );
    const outcome = parseTerminationMessage(last?.message ?? '');
    if (outcome || job === 'restore') return outcome && { ...run, outcome };
    return failure('it exited without a termination message');
  }
  if (isDisplaced(pod)) return undefined;
  const failures = ends.filter(({ exitCode }) => exitCode !== 0);
  // of two containers that ran together, the program reports for both, but cannot know why the kernel killed the other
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
    // evicted, or past its deadline
    [status.reason, status.message].filter(Boolean).join(': ') ||
    'its pod was ended from outside';
  return failure(redactedLog(message));
}

/** A deleted pod on a lost node may never end, and must not hold up the next backup. */
export const runningPods = (pods: readonly Live<Pod>[], job: keyof typeof REASONS): readonly Live<Pod>[] =>
  pods.filter(
    (pod) => pod.metadata.labels?.[LABEL.job] === job && endOf(pod) === 0 && !pod.metadata.deletionTimestamp,
  );

const isJob = (job: string): job is keyof typeof REASONS => job in REASONS;

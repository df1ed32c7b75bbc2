/** Reads a Mysql's backup, restore and verification Jobs. A Mysql that uses none costs no API request. */
import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import {
  FIELD_MANAGER,
  isOfPluginJob,
  jobSelector,
  LABEL,
  restoreName,
} from '../../api/object-names-labels-and-ports.ts';
import { isFromVelero } from '../../api/velero-labels.ts';
import type { Cluster, Live } from '../../kubernetes/client-interface.ts';
import { backupDueNow, type DueBackup } from '../features/backup/desired-automatic-backup-triggers.ts';
import { findStalledJobs, type StalledJob } from './find-stalled-jobs.ts';
import { downloadingPodAddress, type QueryRestoreProgress } from './restore-progress.ts';

export interface Jobs {
  /** All remaining pods of these Jobs, including finished ones. */
  readonly pods: readonly Live<Pod>[];
  readonly restore: Live<Job> | undefined;
  readonly idle: readonly StalledJob[];
  /** True while `kubectl mysql undo` has a pod, whose logins do not count as a client's. */
  readonly isUndoing?: boolean;
  /** The names of the backup and verification Jobs. There are none without `spec.backup`. */
  readonly names?: readonly string[];
  /** The percentage of a restore that has been downloaded, or undefined if it is unknown. */
  readonly percent: number | undefined;
  /**
   * The operator's own image, which the Jobs, the doorbell and the agents run. Undefined if the lookup has
   * failed.
   */
  readonly image: string | undefined;
}

export interface SeenBackup extends DueBackup {
  /** The Job of the due backup, or undefined if it has yet to be created. */
  readonly job: Live<Job> | undefined;
}

export interface JobSources {
  /** Returns the operator's own image, or undefined if the lookup fails. */
  readonly ownImage?: ((signal: AbortSignal) => Promise<string | undefined>) | undefined;
  readonly progress?: QueryRestoreProgress | undefined;
}

const NONE: Jobs = { pods: [], restore: undefined, idle: [], percent: undefined, image: undefined };

/**
 * True if `spec.restore` or a follower's seed may still run, which is only until the first bootstrap is
 * recorded. A Mysql that Velero has restored is excluded, because Velero drops that record.
 */
export function mayRestore(mysql: Mysql): boolean {
  const { spec, status } = mysql;
  if (isFromVelero(mysql)) return false;
  return (spec.restore ?? spec.follow) !== undefined && status?.bootstrap === undefined;
}

export async function readJobs(
  mysql: Mysql,
  cluster: Cluster,
  { ownImage, progress }: JobSources,
  now: Date,
  signal: AbortSignal,
): Promise<Jobs> {
  const restores = mayRestore(mysql);
  if (!mysql.spec.backup && !restores) return { ...NONE, image: await ownImage?.(signal) };
  const { namespace, name } = mysql.metadata;
  // These labels are on both the Jobs that the operator creates and those that its CronJobs create.
  const ours = { [LABEL.instance]: name, [LABEL.managedBy]: FIELD_MANAGER };
  const [labelled, restore, listed, image] = await Promise.all([
    cluster.list('Pod', namespace, jobSelector(name), signal),
    restores ? cluster.get('Job', namespace, restoreName(name), signal) : undefined,
    mysql.spec.backup ? cluster.list('Job', namespace, ours, signal) : [],
    ownImage?.(signal),
  ]);
  const pods = labelled.filter(({ metadata }) => !isOfPluginJob(metadata.labels));
  const downloader = pods
    .filter(({ metadata }) => metadata.labels?.[LABEL.job] === 'restore')
    .flatMap((pod) => downloadingPodAddress(pod) ?? [])[0];
  const percent = downloader && restores ? await progress?.(downloader, signal) : undefined;
  const backups = listed.filter(({ metadata }) => metadata.labels?.[LABEL.job] !== 'restore');
  const idle = await findStalledJobs(restore ? [restore, ...backups] : backups, pods, cluster, now, signal);
  const isUndoing = labelled.some(
    ({ metadata, status }) =>
      metadata.labels?.[LABEL.job] === 'undo' && /^(Pending|Running)$/.test(status?.phase ?? ''),
  );
  return {
    pods,
    restore,
    idle,
    ...(isUndoing && { isUndoing }),
    names: backups.map(({ metadata }) => metadata.name),
    percent,
    image,
  };
}

/**
 * Returns the backup that is due outside the schedule, with its Job. If none is due, it returns undefined
 * without an API request.
 */
export async function readDueBackup(
  mysql: Mysql,
  cronJob: Live<CronJob> | undefined,
  cluster: Cluster,
  now: Date,
  signal: AbortSignal,
): Promise<SeenBackup | undefined> {
  const due = backupDueNow(mysql, cronJob, mysql.status?.backup?.lastSuccessfulBackup, now);
  return due && { ...due, job: await cluster.get('Job', mysql.metadata.namespace, due.name, signal) };
}

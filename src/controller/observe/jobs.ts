/** What a reconcile sees of the Jobs that back up, restore and verify. A Mysql without them costs no request. */
import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Mysql } from '../../api/mysql.ts';
import { FIELD_MANAGER, jobSelector, LABEL, restoreName } from '../../api/names.ts';
import { isFromVelero } from '../../api/velero.ts';
import type { Cluster, Live } from '../../kubernetes/cluster.ts';
import { backupDueNow, type DueBackup } from '../features/backup/desired-now.ts';
import { type IdleJob, readIdleJobs } from './idle-jobs.ts';
import { downloaderOf, type Progress } from './progress.ts';

export interface Jobs {
  /** The pods of all runs that Kubernetes still has. */
  readonly pods: readonly Live<Pod>[];
  readonly restore: Live<Job> | undefined;
  readonly idle: readonly IdleJob[];
  /** Of the backup and verification Jobs. Absent without spec.backup. */
  readonly names?: readonly string[];
  /** How much of a restore is downloaded; undefined when nobody can tell. */
  readonly percent: number | undefined;
  /** The operator's own image, which the Jobs, the doorbell and the member agent run; undefined when it cannot be known now. */
  readonly image: string | undefined;
}

export interface SeenBackup extends DueBackup {
  /** Undefined: it has to be made. */
  readonly job: Live<Job> | undefined;
}

export interface JobSources {
  /** The operator's own image; undefined when it cannot be known now. */
  readonly ownImage?: ((signal: AbortSignal) => Promise<string | undefined>) | undefined;
  readonly progress?: Progress | undefined;
}

const NONE: Jobs = { pods: [], restore: undefined, idle: [], percent: undefined, image: undefined };

/** spec.restore is read, and a follower seeded, only until it is recorded who starts the first group. Velero drops that record. */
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
  // the labels that the Jobs of the operator and those of its CronJobs have in common
  const ours = { [LABEL.instance]: name, [LABEL.managedBy]: FIELD_MANAGER };
  const [pods, restore, listed, image] = await Promise.all([
    cluster.list('Pod', namespace, jobSelector(name), signal),
    restores ? cluster.get('Job', namespace, restoreName(name), signal) : undefined,
    mysql.spec.backup ? cluster.list('Job', namespace, ours, signal) : [],
    ownImage?.(signal),
  ]);
  const downloader = pods
    .filter(({ metadata }) => metadata.labels?.[LABEL.job] === 'restore')
    .flatMap((pod) => downloaderOf(pod) ?? [])[0];
  const percent = downloader && restores ? await progress?.(downloader, signal) : undefined;
  const backups = listed.filter(({ metadata }) => metadata.labels?.[LABEL.job] !== 'restore');
  const idle = await readIdleJobs(restore ? [restore, ...backups] : backups, pods, cluster, now, signal);
  return { pods, restore, idle, names: backups.map(({ metadata }) => metadata.name), percent, image };
}

/** Undefined: none is due. Then this costs no request. */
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

/**
 * Reads the Kubernetes objects that an archiver run needs: the Mysql, its Secrets, its pods and its backup
 * CronJob.
 */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import { isArchived, type Mysql, type MysqlSpec } from '../../api/mysql.ts';
import {
  backupName,
  certificateName,
  type MysqlRef,
  parsePodName,
  secretName,
  selectorLabels,
} from '../../api/object-names-labels-and-ports.ts';
import type { Cluster, Live } from '../../kubernetes/client-interface.ts';
import { accessFromSecrets } from '../../mysql/accounts/credentials-from-secrets.ts';
import { memberOf } from '../../mysql/member-from-pod.ts';
import type { Access, Member } from '../../mysql/members-interface.ts';
import { type ArchiverStatus, archiverStatusOn } from '../status/archiver-status.ts';

export interface ArchiverInputs {
  readonly mysql: Mysql;
  readonly backup: NonNullable<MysqlSpec['backup']>;
  /** The credentials for the members, or undefined while the Mysql's Secret is incomplete. */
  readonly access: Access | undefined;
  /** The members whose pods have an IP address. */
  readonly members: readonly Member[];
  /**
   * The backup CronJob, whose annotation holds the archiver status. Undefined until the reconciler has
   * created it.
   */
  readonly cronJob: Live<CronJob> | undefined;
  /** The status that an earlier run recorded, or undefined if no run has finished yet. */
  readonly archiverStatus: ArchiverStatus | undefined;
}

/**
 * Reads the inputs of an archiver run. Returns undefined if there is nothing to archive: the Mysql does not
 * exist, is being deleted, or has no continuous backups.
 */
export async function readInputs(
  { namespace, name }: MysqlRef,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<ArchiverInputs | undefined> {
  const mysql = await cluster.get('Mysql', namespace, name, signal);
  const backup = mysql?.spec.backup;
  if (!mysql || mysql.metadata.deletionTimestamp || !backup || !isArchived(mysql)) return undefined;
  const [secret, tls, pods, cronJob] = await Promise.all([
    cluster.get('Secret', namespace, secretName(name), signal),
    cluster.get('Secret', namespace, certificateName(name), signal),
    cluster.list('Pod', namespace, selectorLabels(name), signal),
    cluster.get('CronJob', namespace, backupName(name), signal),
  ]);
  const own = pods.filter(({ metadata }) => parsePodName(metadata.name)?.cluster === name);
  return {
    mysql,
    backup,
    access: accessFromSecrets(secret, tls),
    members: own.flatMap((pod) => memberOf(mysql, pod) ?? []),
    cronJob,
    archiverStatus: archiverStatusOn(cronJob),
  };
}

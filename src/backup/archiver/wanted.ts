/** What a run reads over the API before anything else: whether the log of this Mysql is wanted, and where its members are. */
import type { CronJob } from 'kubernetes-types/batch/v1.d.ts';
import { isArchived, type Mysql, type MysqlSpec } from '../../api/mysql.ts';
import {
  backupName,
  certificateName,
  type MysqlRef,
  parsePodName,
  secretName,
  selectorLabels,
} from '../../api/names.ts';
import type { Cluster, Live } from '../../kubernetes/cluster.ts';
import { accessOf } from '../../mysql/accounts/access.ts';
import type { Access, Member } from '../../mysql/members.ts';
import { memberOf } from '../../mysql/pods.ts';
import { type ArchiverStatus, archiverStatusOn } from '../status/archiver-status.ts';

export interface Wanted {
  readonly mysql: Mysql;
  readonly backup: NonNullable<MysqlSpec['backup']>;
  /** Undefined while its Secret is not complete. */
  readonly access: Access | undefined;
  /** Pods with an address. */
  readonly members: readonly Member[];
  /** It bears the archiver status. Undefined: the operator has not made it yet. */
  readonly cronJob: Live<CronJob> | undefined;
  /** Undefined: no run has ended yet. */
  readonly archiverStatus: ArchiverStatus | undefined;
}

/** Undefined when nobody wants the log: there is no such Mysql, it is being deleted, or it has no continuous backups. */
export async function readWanted(
  { namespace, name }: MysqlRef,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<Wanted | undefined> {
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
    access: accessOf(secret, tls),
    members: own.flatMap((pod) => memberOf(mysql, pod) ?? []),
    cronJob,
    archiverStatus: archiverStatusOn(cronJob),
  };
}

/** Builds and writes the status of a MysqlDatabase. */
import { isDeepStrictEqual } from 'node:util';
import {
  databaseName,
  defaultDatabaseName,
  dropStatusOf,
  type MysqlDatabase,
  type MysqlDatabaseStatus,
  mysqlOf,
  wasAbsent,
} from '../../api/database.ts';
import { dropRequestStatus } from '../../api/drop-requests.ts';
import { DATABASE_KIND, refKey } from '../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../api/timestamp.ts';
import { type Cluster, identityOf } from '../../kubernetes/client-interface.ts';
import type { TenantProblem } from '../../mysql/tenants/tenants-interface.ts';

export type TenantReport = TenantProblem &
  Pick<MysqlDatabaseStatus, 'binding' | 'size' | 'secretsDigest' | 'observedVersions'>;

/**
 * Returns the status of a MysqlDatabase that no Mysql admits. It depends only on that object, so it does not
 * reveal whether the Mysql exists.
 */
export const notShared = (object: MysqlDatabase): TenantReport => ({
  reason: 'NotShared',
  message: `The Mysql ${refKey(mysqlOf(object))} does not exist, or its spec.sharing does not admit the namespace ${object.metadata.namespace}.`,
});

/** Writes the MysqlDatabase's status if it has changed, and returns true if it did. */
export async function writeStatus(
  object: MysqlDatabase,
  { reason, message, ...secrets }: TenantReport,
  { cluster, clock }: { readonly cluster: Cluster; readonly clock: () => Date },
  signal: AbortSignal,
): Promise<boolean> {
  const { generation: observedGeneration } = object.metadata;
  const holds =
    reason === 'Ready' || reason === 'Dropped' ? 'True' : reason === 'NotChecked' ? 'Unknown' : 'False';
  const before = object.status?.conditions?.find(({ type }) => type === 'Ready');
  const lastTransitionTime = before?.status === holds ? before.lastTransitionTime : timestamp(clock());
  const drop = reason === 'Dropped' || reason === 'DropRefused' ? reason : dropStatusOf(object);
  const dropId = dropStatusOf(object) && object.status?.dropId;
  const status: MysqlDatabaseStatus = {
    observedGeneration,
    database: databaseName(object),
    defaultName: defaultDatabaseName(object),
    ...secrets,
    ...(drop && { drop }),
    ...(dropId && { dropId }),
    ...(wasAbsent(object) && { wasAbsent: true }),
    ...dropRequestStatus(object, drop !== undefined),
    conditions: [{ type: 'Ready', status: holds, reason, message, observedGeneration, lastTransitionTime }],
  };
  if (isDeepStrictEqual({ ...object.status, conditions: [before] }, status)) return false;
  await cluster.applyStatus<MysqlDatabase>(identityOf(DATABASE_KIND, object), status, signal);
  return true;
}

/**
 * Records in the status that a drop was requested or withdrawn, and returns true if that took a write. The
 * rest of the status stays, so this needs no answer from the Mysql, which may be waking or electing a
 * primary.
 */
export async function recordDropRequest(
  object: MysqlDatabase,
  cluster: Cluster,
  signal: AbortSignal,
): Promise<boolean> {
  const { waitingDrop, ...rest } = object.status ?? {};
  const fields = dropRequestStatus(object, dropStatusOf(object) !== undefined);
  // An object without a status has never had a database, so its request can drop nothing.
  if (!object.status || fields.waitingDrop === waitingDrop) return false;
  await cluster.applyStatus<MysqlDatabase>(identityOf(DATABASE_KIND, object), { ...rest, ...fields }, signal);
  return true;
}

/**
 * The Mysql resource as TypeScript. The spec and status types are generated from crds/mysql.yaml (`npm run
 * generate`).
 */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Live } from './kubernetes-object.ts';
import type { MysqlSpec, MysqlStatus } from './mysql.generated.ts';

export type { MysqlSpec, MysqlStatus } from './mysql.generated.ts';

/**
 * The Mysql custom resource. The operator never creates one, so every value comes from the API server and has
 * complete metadata.
 */
export interface Mysql {
  readonly apiVersion: 'example.com/v1alpha1';
  readonly kind: 'Mysql';
  readonly metadata: ObjectMeta & Live['metadata'] & { readonly generation: number };
  readonly spec: MysqlSpec;
  readonly status?: MysqlStatus;
}

export type Condition = NonNullable<MysqlStatus['conditions']>[number];
export type BootstrapRecord = NonNullable<MysqlStatus['bootstrap']>;
export type ShutdownRecord = NonNullable<MysqlStatus['shutdown']>;
export type MemberStatus = NonNullable<MysqlStatus['members']>[number];

/**
 * True if the binary log is archived to the bucket, which is the default with spec.backup. The CRD cannot
 * hold that default: `continuous` would remain when a user removes spec.backup by server-side apply, and
 * would leave an invalid spec.backup behind.
 */
export const isArchived = ({ spec: { backup } }: Pick<Mysql, 'spec'>): boolean =>
  backup !== undefined && backup.continuous !== false;

/** True if the status records the promotion of this follower. The status can lag behind the members. */
export const isPromoted = ({ status }: Mysql): boolean => status?.follow?.promotedAt !== undefined;

/**
 * True if the Mysql has spec.follow and is not promoted yet, so it replicates from a source and is read-only.
 */
export const isFollower = (mysql: Mysql): boolean => mysql.spec.follow !== undefined && !isPromoted(mysql);

export const DEFAULT_STORAGE = '10Gi';
export const specSize = ({ spec }: Mysql): string => `${spec.storage?.size ?? DEFAULT_STORAGE}`;

/**
 * Returns the StorageClass of the scratch volumes of backup and verification Jobs. Undefined or empty means
 * the default class.
 */
export const scratchClassOf = ({ backup, storage }: MysqlSpec): string | undefined =>
  backup?.storage?.storageClassName ?? storage?.storageClassName;

export const conditionOf = (status: MysqlStatus | undefined, type: string): Condition | undefined =>
  status?.conditions?.find((condition) => condition.type === type);

/**
 * True if the Protected condition exists and reports no failure of the backups or the binlog archive. The
 * status Unknown and the reason TablesLeftOut do not count as failures: they can last indefinitely, and a
 * real failure that followed would not be noticed as a change.
 */
export function mayBeProtected(status: MysqlStatus | undefined): boolean {
  const found = conditionOf(status, 'Protected');
  return found !== undefined && (found.status !== 'False' || found.reason === 'TablesLeftOut');
}

/**
 * True if the Mysql has or should have more than one member. During a scale-down, members count until they
 * are gone.
 */
export const hasSeveralMembers = ({ spec, status }: Mysql): boolean =>
  Math.max(spec.size, status?.members?.length ?? 0) > 1;

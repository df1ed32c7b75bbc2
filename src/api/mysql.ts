/** The Mysql resource as TypeScript. The spec and status types are generated from crds/mysql.yaml (`npm run generate`). */
import type { ObjectMeta } from 'kubernetes-types/meta/v1.d.ts';
import type { Live } from './live.ts';
import type { MysqlSpec, MysqlStatus } from './mysql.generated.ts';

export type { MysqlSpec, MysqlStatus } from './mysql.generated.ts';

/** Users write Mysqls; the operator only reads them, so each one is live. */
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
 * Whether the binary log goes to the bucket, too. The CRD has no default for `continuous`: it would stay behind when somebody who uses server-side
 * apply removes spec.backup, and the rest of that would be invalid.
 */
export const isArchived = ({ spec: { backup } }: Pick<Mysql, 'spec'>): boolean =>
  backup !== undefined && backup.continuous !== false;

/** As far as the status knows. */
export const isPromoted = ({ status }: Mysql): boolean => status?.follow?.promotedAt !== undefined;

/** It gets its data from a source, and takes no writes of its own. */
export const isFollower = (mysql: Mysql): boolean => mysql.spec.follow !== undefined && !isPromoted(mysql);

export const DEFAULT_STORAGE = '10Gi';
export const specSize = ({ spec }: Mysql): string => `${spec.storage?.size ?? DEFAULT_STORAGE}`;

/** Of the volumes of backups and verifications. Undefined or empty: the default class. */
export const scratchClassOf = ({ backup, storage }: MysqlSpec): string | undefined =>
  backup?.storage?.storageClassName ?? storage?.storageClassName;

export const conditionOf = (status: MysqlStatus | undefined, type: string): Condition | undefined =>
  status?.conditions?.find((condition) => condition.type === type);

/** Backups and archive work, for all that the status knows. Unknown and TablesLeftOut can last, and must not hide the next trouble. */
export function mayBeProtected(status: MysqlStatus | undefined): boolean {
  const found = conditionOf(status, 'Protected');
  return found !== undefined && (found.status !== 'False' || found.reason === 'TablesLeftOut');
}

/** Members that `spec.size` leaves out count until they are gone. */
export const hasSeveralMembers = ({ spec, status }: Mysql): boolean =>
  Math.max(spec.size, status?.members?.length ?? 0) > 1;

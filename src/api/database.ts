/** The MysqlDatabase resource. The spec and status types are generated from crds/mysqldatabase.yaml (`npm run generate`). */
import { hash } from 'node:crypto';
import type { MysqlDatabaseSpec, MysqlDatabaseStatus } from './database.generated.ts';
import type { Condition, Mysql } from './mysql.ts';
import type { MysqlRef } from './names.ts';

export type { MysqlDatabaseSpec, MysqlDatabaseStatus } from './database.generated.ts';

export interface MysqlDatabase {
  readonly apiVersion: Mysql['apiVersion'];
  readonly kind: 'MysqlDatabase';
  readonly metadata: Mysql['metadata'];
  readonly spec: MysqlDatabaseSpec;
  readonly status?: MysqlDatabaseStatus;
}

export type DatabaseUser = MysqlDatabaseSpec['users'][number];

export const mysqlOf = ({ metadata, spec: { mysql } }: MysqlDatabase): MysqlRef => ({
  namespace: mysql.namespace ?? metadata.namespace,
  name: mysql.name,
});

/** A grant has 64 characters for the name, and needs two for each `_`. */
export const fitsGrant = (name: string): boolean => name.replaceAll('_', '__').length <= 64;

export function databaseName({ metadata: { namespace, name }, spec }: MysqlDatabase): string {
  if (spec.name) return spec.name;
  const whole = `${namespace}_${name}`.replace(/[-.]/g, '_');
  return fitsGrant(whole)
    ? whole
    : `${whole.slice(0, 27)}_${hash('sha256', `${namespace}/${name}`).slice(0, 8)}`;
}

/** Undefined also when it is about an earlier spec. */
export const readyOf = ({ metadata, status }: MysqlDatabase): Condition | undefined =>
  status?.observedGeneration === metadata.generation
    ? status.conditions?.find(({ type }) => type === 'Ready')
    : undefined;

export const dropOf = (object: MysqlDatabase): MysqlDatabaseStatus['drop'] =>
  readyOf(object) && object.status?.drop;

/** Whether an `ensure: absent` of an earlier generation was answered. A rollback can bring that one back. */
export const wasAbsent = (object: MysqlDatabase): boolean =>
  object.status?.wasAbsent ?? (object.status?.drop !== undefined && !dropOf(object));

/** Changes when one of them comes, goes, or is edited or annotated. */
export const fingerprintOf = (databases: readonly MysqlDatabase[]): string =>
  hash(
    'sha256',
    databases
      .map(({ metadata: { uid, generation, annotations } }) => JSON.stringify([uid, generation, annotations]))
      .sort()
      .join(),
  ).slice(0, 16);

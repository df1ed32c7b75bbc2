/**
 * The MysqlDatabase resource. The spec and status types are generated from crds/mysqldatabase.yaml (`npm run
 * generate`).
 */
import { hash } from 'node:crypto';
import type { MysqlDatabaseSpec, MysqlDatabaseStatus } from './database.generated.ts';
import { withdrawnDropsOf } from './drop-requests.ts';
import type { Condition, Mysql } from './mysql.ts';
import type { MysqlRef } from './object-names-labels-and-ports.ts';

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

/**
 * True if a database name fits into a GRANT. The limit is 64 characters, and each `_` takes two because it
 * must be escaped.
 */
export const fitsGrant = (name: string): boolean => name.replaceAll('_', '__').length <= 64;

export const databaseName = (object: MysqlDatabase): string =>
  object.spec.name || defaultDatabaseName(object);

/** Returns the name that the database has without spec.name. */
export function defaultDatabaseName({ metadata: { namespace, name } }: MysqlDatabase): string {
  const whole = `${namespace}_${name}`.replace(/[-.]/g, '_');
  return fitsGrant(whole)
    ? whole
    : `${whole.slice(0, 27)}_${hash('sha256', `${namespace}/${name}`).slice(0, 8)}`;
}

/**
 * Returns the Ready condition, or undefined if it is missing or the status describes an earlier generation.
 */
export const currentReadyCondition = ({ metadata, status }: MysqlDatabase): Condition | undefined =>
  status?.observedGeneration === metadata.generation
    ? status.conditions?.find(({ type }) => type === 'Ready')
    : undefined;

export const dropStatusOf = (object: MysqlDatabase): MysqlDatabaseStatus['drop'] =>
  currentReadyCondition(object) && object.status?.drop;

/**
 * True if an earlier generation of this MysqlDatabase had `ensure: absent`, and that drop was carried out,
 * refused or withdrawn. Any further drop needs spec.confirmDrop, because it may only be the old manifest,
 * applied again by a rollback.
 */
export const wasAbsent = (object: MysqlDatabase): boolean =>
  withdrawnDropsOf(object) > 0 ||
  (object.status?.wasAbsent ?? (object.status?.drop !== undefined && !dropStatusOf(object)));

/**
 * Returns a digest that changes whenever one of the MysqlDatabases is created, deleted, edited or annotated.
 */
export const fingerprintOf = (databases: readonly MysqlDatabase[]): string =>
  hash(
    'sha256',
    databases
      .map(({ metadata: { uid, generation, annotations } }) => JSON.stringify([uid, generation, annotations]))
      .sort()
      .join(),
  ).slice(0, 16);

/**
 * Remembers in the status which drops of databases were requested and withdrawn. A withdrawn request stays in
 * the history of Git or Helm, so a rollback can bring it back. The server cannot always record it, because a
 * drop also waits while the server takes no writes.
 */
import type { MysqlDatabaseSpec, MysqlDatabaseStatus } from './database.generated.ts';
import type { Mysql, MysqlStatus } from './mysql.ts';

export type DropRequest = NonNullable<MysqlStatus['dropRequests']>[number];

/**
 * The number of withdrawn requests that a Mysql's status keeps. The next change of spec.databases or
 * spec.users copies them to the server, so the oldest can be forgotten.
 */
const MAX_WITHDRAWN = 500;

/** Returns the database of a field path such as `spec.databases[shop]`, or undefined for another field. */
export const databaseIn = (field: string): string | undefined => /^spec\.databases\[(.+)]$/.exec(field)?.[1];

const keyOf = ({ database, confirmDrop }: DropRequest): string => JSON.stringify([database, confirmDrop]);

/**
 * Returns the withdrawn drop requests of spec.databases, oldest first, followed by the current ones. A
 * request that comes back stays withdrawn.
 *
 * Legacy (data of b9a49cb): Statuses of that release list the current requests only in `drops`.
 */
export function dropRequestsOf({ spec, status }: Mysql): DropRequest[] {
  const current = (spec.databases ?? []).flatMap(({ name, ensure, confirmDrop }): DropRequest[] =>
    ensure === 'absent' ? [{ database: name, ...(confirmDrop && { confirmDrop }) }] : [],
  );
  const earlier: readonly DropRequest[] =
    status?.dropRequests ??
    Object.keys(status?.drops ?? {}).flatMap((field) => {
      const database = databaseIn(field);
      return database && !current.some((one) => one.database === database) ? { database } : [];
    });
  const currentKeys = new Set(current.map(keyOf));
  const withdrawn = earlier.filter((one) => one.withdrawn || !currentKeys.has(keyOf(one)));
  const withdrawnKeys = new Set(withdrawn.map(keyOf));
  return [
    ...withdrawn.slice(-MAX_WITHDRAWN).map((one) => ({ ...one, withdrawn: true })),
    ...current.filter((one) => !withdrawnKeys.has(keyOf(one))),
  ];
}

/** The parts of a MysqlDatabase that hold its drop requests. */
interface MysqlDatabase {
  readonly spec: MysqlDatabaseSpec;
  readonly status?: MysqlDatabaseStatus;
}

/** Identifies a MysqlDatabase's drop request by its confirmDrop. Undefined if it requests no drop. */
const requestOf = ({ spec }: MysqlDatabase): string | undefined =>
  spec.ensure === 'absent' ? (spec.confirmDrop ?? '') : undefined;

/** Counts the drop requests of a MysqlDatabase that were withdrawn before they had an outcome. */
export function withdrawnDropsOf(object: MysqlDatabase): number {
  const { waitingDrop, withdrawnDrops = 0 } = object.status ?? {};
  return withdrawnDrops + Number(waitingDrop !== undefined && waitingDrop !== requestOf(object));
}

/**
 * Returns the status fields that remember a MysqlDatabase's drop requests. `hasOutcome` is true if the
 * current request has been carried out or refused.
 */
export function dropRequestStatus(
  object: MysqlDatabase,
  hasOutcome: boolean,
): Pick<MysqlDatabaseStatus, 'waitingDrop' | 'withdrawnDrops'> {
  const waitingDrop = hasOutcome ? undefined : requestOf(object);
  const withdrawnDrops = withdrawnDropsOf(object);
  return { ...(waitingDrop !== undefined && { waitingDrop }), ...(withdrawnDrops > 0 && { withdrawnDrops }) };
}

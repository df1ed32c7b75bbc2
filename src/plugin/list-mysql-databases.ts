/** Lists the MysqlDatabases that refer to a Mysql, as far as the user's permissions allow. */
import { type MysqlDatabase, mysqlOf } from '../api/database.ts';
import type { Mysql } from '../api/mysql.ts';
import { DATABASE_PLURAL, GROUP, refKey, refOf } from '../api/object-names-labels-and-ports.ts';
import { CommandError, Forbidden, type Kubectl, lacksKind } from './client/kubectl.ts';

/**
 * The resource name of MysqlDatabase. It includes the API group, because other operators have a kind of that
 * name.
 */
export const DATABASE_RESOURCE: string = `${DATABASE_PLURAL}.${GROUP}`;
export const NO_DATABASE_CRD: string = `the CRD ${DATABASE_RESOURCE} is not installed`;

export interface Databases {
  readonly items: readonly MysqlDatabase[];
  /** The reason why the list may be incomplete, such as a missing permission or CRD. */
  readonly incomplete?: string;
}

/**
 * Lists the MysqlDatabases that refer to one of `mysqls`, whether or not that Mysql admits them. A failure of
 * kubectl is returned in `incomplete` instead of being thrown.
 */
export async function databasesOf(kubectl: Kubectl, mysqls: readonly Mysql[]): Promise<Databases> {
  const keys = new Set(mysqls.map((mysql) => refKey(refOf(mysql))));
  const found = await visible(kubectl).catch((error: unknown): Databases => {
    if (!(error instanceof CommandError)) throw error;
    return { items: [], incomplete: lacksKind(error) ? NO_DATABASE_CRD : error.message };
  });
  return { ...found, items: found.items.filter((one) => keys.has(refKey(mysqlOf(one)))) };
}

async function visible(kubectl: Kubectl): Promise<Databases> {
  try {
    return { items: await kubectl.list<MysqlDatabase>(DATABASE_RESOURCE, '--all-namespaces') };
  } catch (error) {
    if (!(error instanceof Forbidden)) throw error;
    return {
      items: await kubectl.list<MysqlDatabase>(DATABASE_RESOURCE),
      incomplete: `${error.message} in all namespaces`,
    };
  }
}

/** Finds the MysqlDatabases that name a Mysql, as far as the user may. */
import { type MysqlDatabase, mysqlOf } from '../api/database.ts';
import type { Mysql } from '../api/mysql.ts';
import { DATABASE_PLURAL, GROUP, refKey, refOf } from '../api/names.ts';
import { CommandError, Forbidden, type Kubectl, lacksKind } from './client/kubectl.ts';

/** With the group: other operators have a kind of the same name. */
export const DATABASE_RESOURCE: string = `${DATABASE_PLURAL}.${GROUP}`;
export const NO_DATABASE_CRD: string = `the CRD ${DATABASE_RESOURCE} is not installed`;

export interface Databases {
  readonly items: readonly MysqlDatabase[];
  /** Why some or all may be missing. */
  readonly incomplete?: string;
}

/** Includes those that the Mysqls do not admit. Throws no CommandError. */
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

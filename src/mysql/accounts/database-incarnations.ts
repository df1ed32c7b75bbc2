/**
 * Keeps a drop counter for each database name, called its incarnation, so that an old manifest with `ensure:
 * absent` cannot drop a newer database of the same name. The counters are in a MySQL table, so restores and
 * standbys get them with the data. A name without a row has the counter 0, and can be dropped without
 * `confirmDrop`.
 */
import { hash } from 'node:crypto';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { createIfMissing } from './database-ddl.ts';
import { isMissing, noneIfMissing } from './tenant-owners-table.ts';

const TABLE = `${OWNERS_SCHEMA}.incarnations`;

/**
 * Returns the drop counter (incarnation) of each database name, keyed by the name in lower case. The counter
 * distinguishes a recreated database from an earlier one of the same name. A missing name counts as 0.
 */
export async function readIncarnations({ server }: MemberSession): Promise<Map<string, number>> {
  const rows = await server.rows(`SELECT name, incarnation FROM ${TABLE}`).catch(noneIfMissing);
  return new Map(rows.map(({ name, incarnation }) => [String(name), Number(incarnation)]));
}

/**
 * Stores the drop counter (incarnation) of a database name, and creates the counters' table if it is missing.
 */
export async function writeIncarnation(
  session: MemberSession,
  database: string,
  incarnation: number,
): Promise<void> {
  const { server } = session;
  const statement = `REPLACE INTO ${TABLE} (name, incarnation) VALUES (${quoteText(database.toLowerCase())}, ${incarnation})`;
  await server.query(statement).catch(async (error: unknown) => {
    if (!isMissing(error)) throw error;
    await createIfMissing(session, OWNERS_SCHEMA);
    await server.query(
      `CREATE TABLE IF NOT EXISTS ${TABLE} (name VARCHAR(64) PRIMARY KEY, incarnation INT NOT NULL) ENGINE = InnoDB COLLATE ascii_general_ci`,
    );
    await server.query(statement);
  });
}

/**
 * Returns the value that the user must put in `confirmDrop` to drop this database. It hashes the name's drop
 * counter (`incarnation`), so it is not valid for a later database of that name. It also hashes the uids of
 * the Mysql and of any MysqlDatabase, because a restore brings back an earlier counter.
 *
 * The prefix keeps YAML from reading the value as a number. The value must have no hyphen: the reconciler
 * takes words with hyphens for the request ids in error messages, and does not update the Degraded condition
 * when only those change.
 */
export const dropIdOf = (uids: readonly string[], database: string, incarnation: number): string =>
  `db_${hash('sha256', JSON.stringify([uids, database, incarnation])).slice(0, 10)}`;

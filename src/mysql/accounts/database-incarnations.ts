/**
 * Numbers the successive databases of the same name (incarnations), so that a manifest that has dropped one
 * cannot drop the next. The numbers are kept in a table, which reaches restores and standbys with the data. A
 * name without a row is in its first incarnation, 0, which `ensure: absent` drops without a confirmation.
 */
import { hash } from 'node:crypto';
import { OWNERS_SCHEMA } from '../../api/accounts.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { createIfMissing } from './databases.ts';
import { isMissing, noneIfMissing } from './tenant-owners-table.ts';

const TABLE = `${OWNERS_SCHEMA}.incarnations`;

/** Returns the recorded incarnation numbers, by database name in lower case. */
export async function readIncarnations({ server }: MemberSession): Promise<Map<string, number>> {
  const rows = await server.rows(`SELECT name, incarnation FROM ${TABLE}`).catch(noneIfMissing);
  return new Map(rows.map(({ name, incarnation }) => [String(name), Number(incarnation)]));
}

/** Stores a database's incarnation number, and creates the table if it is missing. */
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
 * Returns the value of `confirmDrop` that allows dropping this incarnation of a database. It depends on the
 * uids of the Mysql and of any MysqlDatabase, because a restore brings an earlier number back. The prefix
 * keeps it a string in YAML. It has no hyphen, or the Degraded condition would take it for a request id and
 * ignore its changes.
 */
export const dropIdOf = (uids: readonly string[], database: string, incarnation: number): string =>
  `db_${hash('sha256', JSON.stringify([uids, database, incarnation])).slice(0, 10)}`;

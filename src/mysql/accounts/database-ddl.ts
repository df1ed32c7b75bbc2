/**
 * Creates, alters and drops databases. Each such statement needs an exclusive metadata lock on its database,
 * even if it changes nothing, and logins queue behind it. So each function first checks in
 * information_schema, which takes no such lock, whether its statement is needed.
 */
import { holderIn } from '../activity/describe-lock-holders.ts';
import { readLongHeldLocks } from '../locks/find-locks-blocking-account-changes.ts';
import type { WantedDatabase } from '../members-interface.ts';
import { isLockTimeout } from '../sql/classify-errors.ts';
import { LOCK_TIMEOUT_SECONDS } from '../sql/lock-timeouts.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { Row } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';

/**
 * Thrown when another session's lock prevents altering or dropping a database. Nothing was changed, and a
 * retry may succeed.
 */
export class DatabaseLocked extends Error {
  override readonly name = 'DatabaseLocked';
}

async function readDatabase({ server }: MemberSession, name: string): Promise<Row | undefined> {
  const columns = 'DEFAULT_CHARACTER_SET_NAME AS characterSet, DEFAULT_COLLATION_NAME AS collation';
  return (
    await server.rows(
      `SELECT ${columns} FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${quoteText(name)}`,
    )
  )[0];
}

export const hasDatabase = async (session: MemberSession, name: string): Promise<boolean> =>
  (await readDatabase(session, name)) !== undefined;

/**
 * Returns the names for which no database exists. Letter case is ignored if lower_case_table_names is set.
 */
export async function missingDatabases(
  { server }: MemberSession,
  names: readonly string[],
): Promise<string[]> {
  const rows = await server.query(
    `SELECT SCHEMA_NAME, @@lower_case_table_names FROM information_schema.SCHEMATA WHERE SCHEMA_NAME IN (${names.map(quoteText)})`,
  );
  const folded = (name: string): string => (rows[0]?.[1] === '0' ? name : name.toLowerCase());
  const present = new Set(rows.map(([name]) => folded(String(name))));
  return names.filter((name) => !present.has(folded(name)));
}

/**
 * Returns the CHARACTER SET and COLLATE clauses for CREATE or ALTER DATABASE, or '' if the spec sets neither.
 */
export const charsetClausesOf = ({ characterSet, collation }: Partial<WantedDatabase>): string =>
  [
    ...(characterSet ? [`CHARACTER SET ${quoteText(characterSet)}`] : []),
    ...(collation ? [`COLLATE ${quoteText(collation)}`] : []),
  ].join(' ');

export async function createIfMissing(session: MemberSession, name: string, options = ''): Promise<void> {
  if (await hasDatabase(session, name)) return;
  await session.server.query(`CREATE DATABASE IF NOT EXISTS ${quoteName(name)} ${options}`);
}

/**
 * Normalizes the name of a character set or collation. MySQL ignores case, and utf8 is an alias for utf8mb3.
 */
const canonical = (name: string): string => name.toLowerCase().replace(/^utf8(?=_|$)/, 'utf8mb3');

/**
 * Gives an existing database the character set and collation of the spec, or throws DatabaseLocked.
 * `isLockedElsewhere` is true if a session on a secondary holds a lock in the database. Replication would
 * wait for that lock, and all readers on that secondary would queue behind it.
 */
export async function alterIfDifferent(
  session: MemberSession,
  wanted: WantedDatabase,
  isLockedElsewhere: boolean,
): Promise<void> {
  const live = await readDatabase(session, wanted.name);
  const differs = (['characterSet', 'collation'] as const).some(
    (key) => wanted[key] && canonical(wanted[key]) !== canonical(live?.[key] ?? ''),
  );
  if (!differs) return;
  // ALTER DATABASE locks the tables one by one, so even short transactions would stall or deadlock with it.
  if (isLockedElsewhere || holderIn(wanted.name, await readLongHeldLocks(session.server)))
    throw new DatabaseLocked();
  await send(session, `ALTER DATABASE ${quoteName(wanted.name)} ${charsetClausesOf(wanted)}`);
}

/**
 * Drops the database if it exists, or throws DatabaseLocked. `beforehand` is called right before the DROP is
 * sent, and not at all if none is sent.
 */
export async function dropDatabase(
  session: MemberSession,
  name: string,
  beforehand?: () => Promise<void>,
): Promise<undefined> {
  if (!(await hasDatabase(session, name))) return;
  // Do not send a DROP that would most likely time out, because it would stall the database while it waits.
  if (holderIn(name, await readLongHeldLocks(session.server), LOCK_TIMEOUT_SECONDS))
    throw new DatabaseLocked();
  await beforehand?.();
  await send(session, `DROP DATABASE IF EXISTS ${quoteName(name)}`);
}

async function send({ server }: MemberSession, statement: string): Promise<void> {
  await server.query(statement).catch((cause: unknown) => {
    throw isLockTimeout(cause) ? new DatabaseLocked(undefined, { cause }) : cause;
  });
}

/**
 * Creates, alters and drops databases. Each such statement needs an exclusive lock on its database, even if
 * it changes nothing, and logins queue behind it. So the catalogue is read first, which takes no such lock.
 */
import { holderIn } from '../activity/lock-holders.ts';
import { readLastingLocks } from '../locks/lasting.ts';
import type { WantedDatabase } from '../members.ts';
import { isLockTimeout } from '../sql/failure.ts';
import { LOCK_TIMEOUT_SECONDS } from '../sql/lock-timeouts.ts';
import type { MemberSession } from '../sql/member.ts';
import type { Row } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';

/** A lock is in the way of a statement about a database. Nothing was changed, and a later try may pass. */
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

/** Those of the names that no database has, by the server's lower_case_table_names. */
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

/** The options of CREATE DATABASE and ALTER DATABASE for what the spec names. Empty if it names nothing. */
export const optionsOf = ({ characterSet, collation }: Partial<WantedDatabase>): string =>
  [
    ...(characterSet ? [`CHARACTER SET ${quoteText(characterSet)}`] : []),
    ...(collation ? [`COLLATE ${quoteText(collation)}`] : []),
  ].join(' ');

export async function createIfMissing(session: MemberSession, name: string, options = ''): Promise<void> {
  if (await hasDatabase(session, name)) return;
  await session.server.query(`CREATE DATABASE IF NOT EXISTS ${quoteName(name)} ${options}`);
}

/** MySQL ignores the case of these names, and utf8 is its alias for utf8mb3. */
const canonical = (name: string): string => name.toLowerCase().replace(/^utf8(?=_|$)/, 'utf8mb3');

/**
 * Gives an existing database the character set and collation that the spec names. Throws DatabaseLocked.
 * `isLockedElsewhere`: a secondary has a lock in it, for which replication and all readers there would wait.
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
  // The statement locks the tables one by one, so even short transactions would stall or deadlock with it.
  if (isLockedElsewhere || holderIn(wanted.name, await readLastingLocks(session.server)))
    throw new DatabaseLocked();
  await send(session, `ALTER DATABASE ${quoteName(wanted.name)} ${optionsOf(wanted)}`);
}

/** Throws DatabaseLocked. `beforehand` runs only if the statement is sent. */
export async function dropDatabase(
  session: MemberSession,
  name: string,
  beforehand?: () => Promise<void>,
): Promise<undefined> {
  if (!(await hasDatabase(session, name))) return;
  // A statement that would most likely time out is not sent, because it would stall the database meanwhile.
  if (holderIn(name, await readLastingLocks(session.server), LOCK_TIMEOUT_SECONDS))
    throw new DatabaseLocked();
  await beforehand?.();
  await send(session, `DROP DATABASE IF EXISTS ${quoteName(name)}`);
}

async function send({ server }: MemberSession, statement: string): Promise<void> {
  await server.query(statement).catch((cause: unknown) => {
    throw isLockTimeout(cause) ? new DatabaseLocked(undefined, { cause }) : cause;
  });
}

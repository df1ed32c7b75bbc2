/**
 * Full digests take no new row, but count on in those that they have. A SET that the server refuses makes such a row, and is no sign of unlogged
 * writes.
 */
import { SYSTEM_SCHEMAS } from '../sql/catalog.ts';
import { serverError } from '../sql/failure.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import type { Digest, readSigns, SignsReading } from './unlogged.ts';

/** As myloader and mysqldump name the variable, and as people do. */
const [MYLOADER, MYSQLDUMP] = ['`SQL_LOG_BIN`', '@@SESSION . `SQL_LOG_BIN`'];
/** The row of the last one stands for all. */
const SPELLINGS = [MYSQLDUMP, 'SESSION `SQL_LOG_BIN`', '`sql_log_bin`', 'SESSION `sql_log_bin`', MYLOADER];

/** A digest has a row for each default database, and a dump is often loaded with one. */
const MOST_DATABASES = 20;
const DATABASES = `SELECT SCHEMA_NAME AS name FROM information_schema.SCHEMATA
  WHERE SCHEMA_NAME NOT IN (${SYSTEM_SCHEMAS.map(quoteText)}) ORDER BY 1 LIMIT ${MOST_DATABASES}`;

type Ask = Parameters<typeof readSigns>[0];

const rowFor = ({ digests }: SignsReading, spelling: string, database?: string): Digest | undefined =>
  digests.find((digest) => digest.text === `SET ${spelling} = ?` && digest.database === database);

/** Since when the digests have the reserved rows. Undefined: there was no room. */
export const reservedAt = (reading: SignsReading): string | undefined => rowFor(reading, MYLOADER)?.since;

/** Resolves to whether `reading` lacked a spelling that has a row now. It changes the session's default database. */
export async function reserveRows(ask: Ask, reading: SignsReading): Promise<boolean> {
  if (reading.signs.isIncomplete) return false;
  const refused = (statement: string) =>
    ask(statement).catch((error: unknown) => {
      if (serverError(error) === undefined) throw error;
    });
  const set = (spelling: string) => refused(`SET ${spelling.replace(' . ', '.')} = 2`);
  const missing = SPELLINGS.filter((spelling) => !rowFor(reading, spelling));
  for (const spelling of missing) await set(spelling);
  for (const { name } of await ask(DATABASES)) {
    if (rowFor(reading, MYSQLDUMP, String(name))) continue;
    await refused(`USE ${quoteName(String(name))}`);
    await set(MYSQLDUMP);
  }
  return missing.length > 0;
}

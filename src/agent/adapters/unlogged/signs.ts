/** How the agent reads the signs of unlogged writes, and where it keeps them. */
import { statSync } from 'node:fs';
import { readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { agentSigns } from '../../../mysql/protocol/unlogged.ts';
import { type Digest, OWN_LOG_OFF, readSigns, type SignsReading } from '../../../mysql/report/unlogged.ts';
import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { serverError } from '../../../mysql/sql/failure.ts';
import type { Sql } from '../../../mysql/sql/queryable.ts';
import { quoteName, quoteText } from '../../../mysql/sql/quote.ts';
import type { SignsPort } from '../../tasks/unlogged/signs.ts';
import { readText } from '../files.ts';
import type { Pod } from '../pod.ts';
import { readMemoryTables } from './memory-rows.ts';
import type { StatementCount } from './statement-count.ts';

/** As myloader and mysqldump name the variable, and as people do. */
const [MYLOADER, MYSQLDUMP] = ['`SQL_LOG_BIN`', '@@SESSION . `SQL_LOG_BIN`'];
const SPELLINGS = [MYLOADER, MYSQLDUMP, 'SESSION `SQL_LOG_BIN`', '`sql_log_bin`', 'SESSION `sql_log_bin`'];

/** A digest has a row for each default database, and a dump is often loaded with one. */
const MOST_DATABASES = 20;
const DATABASES = `SELECT SCHEMA_NAME AS name FROM information_schema.SCHEMATA
  WHERE SCHEMA_NAME NOT IN (${SYSTEM_SCHEMAS.map(quoteText)}) ORDER BY 1 LIMIT ${MOST_DATABASES}`;

const rowFor = ({ digests }: SignsReading, spelling: string, database?: string): Digest | undefined =>
  digests.find((digest) => digest.text === `SET ${spelling} = ?` && digest.database === database);

/**
 * Full digests take no new row, but count on in those that they have. A SET that the server refuses makes such a row, and is no sign.
 * Resolves to whether any was missing.
 */
async function reserveRows(sql: Sql, reading: SignsReading): Promise<boolean> {
  const refused = (statements: string) =>
    sql.results(statements).catch((error: unknown) => {
      if (serverError(error) === undefined) throw error;
    });
  const set = (spelling: string) => refused(`SET ${spelling.replace(' . ', '.')} = 2`);
  const missing = SPELLINGS.filter((spelling) => !rowFor(reading, spelling));
  for (const spelling of missing) await set(spelling);
  for (const { name } of await sql.rows(DATABASES)) {
    if (!name || rowFor(reading, MYSQLDUMP, name)) continue;
    await refused(`USE ${quoteName(name)}`);
    await set(MYSQLDUMP);
  }
  return missing.length > 0;
}

export function signsPort({ server, folders }: Pod, count: StatementCount): SignsPort {
  // beside the data directory, which a clone replaces
  const file = join(folders.volume, '.unlogged-writes');
  return {
    statementCount: () => count.value,
    scan: (signal) =>
      server.inSession(signal, async (sql) => {
        const start = String(statSync(join(folders.run, 'mysqld.pid')).mtimeMs);
        const read = () => readSigns((query) => sql.rows(query));
        let reading = await read();
        if (!reading.signs.isIncomplete && (await reserveRows(sql, reading))) reading = await read();
        return {
          ...reading.signs,
          start,
          hasOwnSpelling: readText(folders.run, 'scripts/accounts.sh')?.includes(OWN_LOG_OFF) ?? false,
          isCounting: reading.isCounting,
          reservedAt: rowFor(reading, MYLOADER)?.since,
        };
      }),
    memoryTables: (signal) => server.inSession(signal, readMemoryTables),
    async loadMarks() {
      try {
        // what a crash of the node has left of the file was a sign, too
        return agentSigns.read(await readFile(file, 'utf8'))?.marks ?? { uncounted: 'unreadable' };
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return {};
        throw error;
      }
    },
    async saveMarks(marks) {
      await writeFile(`${file}.new`, agentSigns.write({ marks }), { flush: true });
      await rename(`${file}.new`, file);
    },
  };
}

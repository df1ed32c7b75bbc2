/** Takes checksums of all tables of a member in one snapshot, while clients continue to write. */
import { timestamp } from '../../api/timestamp.ts';
import { keepOutOfDigests, prepareSession } from '../../mysql/checksum/prepare-session.ts';
import { startSnapshot } from '../../mysql/checksum/start-consistent-snapshot.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../../mysql/sql/queryable.ts';
import type { BackupJobContext } from '../job/context-and-shared-paths.ts';
import type { Checksums, TableSum } from '../job/live-table-checksums-file.ts';
import { computeTableChecksum } from './table-checksum.ts';

export interface LiveMember extends Pick<BackupJobContext, 'clock' | 'say'> {
  readonly inSession: <Value>(work: (db: Queryable) => Promise<Value>) => Promise<Value>;
  readonly sleep: (milliseconds: number) => Promise<unknown>;
}

/** The interval between progress lines in the log, in milliseconds. */
const PROGRESS_INTERVAL_MS = 10_000;

/**
 * A query for a fingerprint of all table definitions, to detect DDL during the checksums. A snapshot does not
 * cover DDL: after two tables swap names, each is read in place of the other without an error.
 */
const DEFINITIONS = `SELECT
  (SELECT SUM(CRC32(CONCAT_WS(',', TABLE_ID, NAME, N_COLS, SPACE))) FROM information_schema.INNODB_TABLES),
  (SELECT SUM(CRC32(CONCAT_WS(',', HEX(TABLE_SCHEMA), HEX(TABLE_NAME), HEX(COLUMN_NAME), ORDINAL_POSITION, HEX(COLUMN_TYPE), HEX(COLLATION_NAME))))
    FROM information_schema.COLUMNS)`;

export const liveChecksums = (member: LiveMember): Promise<Checksums> =>
  member.inSession(async (reader) => {
    const { clock, say, sleep } = member;
    const run = (sql: string) => reader.query(sql, QUERY_TIMEOUT_MS);
    await prepareSession(reader);
    await keepOutOfDigests(reader);
    const before = `${await run(DEFINITIONS)}`;
    const snapshot = await member.inSession(async (locker) => {
      await prepareSession(locker);
      return startSnapshot({ locker, readers: [reader], sleep, say });
    });
    const started = clock();
    const tables: TableSum[] = [];
    let resumed = started.getTime();
    let reported = started.getTime();
    const afterChunk = async (): Promise<void> => {
      // Release the table's metadata lock. Otherwise DDL would wait until the snapshot ends, and all clients
      // of the table would queue behind the DDL.
      await run('ROLLBACK TO SAVEPOINT chunk');
      // Pause for as long as the chunk took, so that the checksums load the member only half of the time.
      await sleep(Math.max(0, clock().getTime() - resumed));
      resumed = clock().getTime();
      if (resumed - reported < PROGRESS_INTERVAL_MS) return;
      reported = resumed;
      say(`reading table ${tables.length + 1} of ${snapshot.tables.length}`);
    };
    await run('SAVEPOINT chunk');
    for (const table of snapshot.tables) tables.push(await computeTableChecksum(reader, table, afterChunk));
    await run('COMMIT');
    const hadDdl = `${await run(DEFINITIONS)}` !== before;
    return { time: timestamp(started), executed: snapshot.executed, tables, hadDdl };
  });

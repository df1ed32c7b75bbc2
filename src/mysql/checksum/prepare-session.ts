/**
 * Sets up a session for computing table checksums, on top of the common settings in
 * ../sql/session-init-sql.ts.
 */
import { serverError } from '../sql/classify-errors.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';

/**
 * Sets the session variables on which a checksum depends. They include the collation, because the mysql
 * client and the driver start with different ones.
 */
export async function prepareSession(db: Queryable): Promise<void> {
  await db.query(
    `SET collation_connection = utf8mb4_general_ci, sql_mode = 'ALLOW_INVALID_DATES',
      wait_timeout = 86400, ${lockTimeoutFor('readTables')}
      /*!80030 , show_gipk_in_create_table_and_information_schema = ON */`,
    QUERY_TIMEOUT_MS,
  );
}

/**
 * Turns off performance_schema instrumentation for this session on a member. Otherwise the checksum queries
 * would fill the statement digest table, which the operator needs to detect a client's `SET sql_log_bin`. The
 * statement also works on a read-only secondary, and its failure is harmless.
 */
export const OUT_OF_DIGESTS =
  "UPDATE performance_schema.threads SET INSTRUMENTED = 'NO' WHERE PROCESSLIST_ID = CONNECTION_ID()";

export async function keepOutOfDigests(db: Queryable): Promise<void> {
  await db.query(OUT_OF_DIGESTS, QUERY_TIMEOUT_MS).catch((error: unknown) => {
    if (serverError(error) === undefined) throw error;
  });
}

export async function queryGtidExecuted(db: Queryable): Promise<string> {
  const [[executed] = []] = await db.query('SELECT @@GLOBAL.gtid_executed', QUERY_TIMEOUT_MS);
  return (executed ?? '').replace(/\s/g, '');
}

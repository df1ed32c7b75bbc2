/** What a session that reads whole tables needs beyond the preamble. */
import { serverError } from '../sql/failure.ts';
import { lockTimeoutFor } from '../sql/lock-timeouts.ts';
import { QUERY_TIMEOUT, type Queryable } from '../sql/queryable.ts';

/** Sets what a checksum depends on. The mysql client begins with another collation than the driver. */
export async function prepareSession(db: Queryable): Promise<void> {
  await db.query(
    `SET collation_connection = utf8mb4_general_ci, sql_mode = 'ALLOW_INVALID_DATES',
      wait_timeout = 86400, ${lockTimeoutFor('readTables')}
      /*!80030 , show_gipk_in_create_table_and_information_schema = ON */`,
    QUERY_TIMEOUT,
  );
}

/**
 * For a session on a member. The statements for each table would take rows of the statement digests, and full ones may miss a `SET sql_log_bin`.
 * A secondary allows this too, and a refusal does no harm.
 */
export const OUT_OF_DIGESTS =
  "UPDATE performance_schema.threads SET INSTRUMENTED = 'NO' WHERE PROCESSLIST_ID = CONNECTION_ID()";

export async function keepOutOfDigests(db: Queryable): Promise<void> {
  await db.query(OUT_OF_DIGESTS, QUERY_TIMEOUT).catch((error: unknown) => {
    if (serverError(error) === undefined) throw error;
  });
}

export async function executedOf(db: Queryable): Promise<string> {
  const [[executed] = []] = await db.query('SELECT @@GLOBAL.gtid_executed', QUERY_TIMEOUT);
  return (executed ?? '').replace(/\s/g, '');
}

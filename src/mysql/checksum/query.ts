/** What the checksum module needs of a session, whether a driver or a mysql client is behind it. */
import { serverError } from '../sql/failure.ts';

/** The module selects no NULL, as the mysql client prints it like a text. */
export type Rows = readonly (readonly (string | null)[])[];

export interface Queryable {
  /** One statement, with a timeout in milliseconds. Values are as the server prints them. An error of the server has its number in `errno`. */
  query(sql: string, timeout: number): Promise<Rows>;
}

/** Milliseconds. information_schema is slow with many tables. */
export const QUERY_TIMEOUT = 120_000;

export { quoteName } from '../identifier.ts';

/** For a session without NO_BACKSLASH_ESCAPES, as `prepareSession` leaves it. */
export const quoteText = (text: string): string => `'${text.replace(/[\\']/g, '\\$&')}'`;

/** Seconds for which a statement waits for DDL. */
export const METADATA_LOCK_WAIT = 60;

/** Sets all that a checksum depends on, so that no default of a server changes it. */
export async function prepareSession(db: Queryable): Promise<void> {
  await db.query(
    `SET NAMES utf8mb4 COLLATE utf8mb4_general_ci, SESSION sql_mode = 'ALLOW_INVALID_DATES', time_zone = '+00:00', autocommit = ON,
      completion_type = 'NO_CHAIN', sql_auto_is_null = OFF, sql_big_selects = ON, sql_select_limit = 18446744073709551615, max_execution_time = 0,
      wait_timeout = 86400, lock_wait_timeout = ${METADATA_LOCK_WAIT}, innodb_lock_wait_timeout = 1
      /*!80030 , show_gipk_in_create_table_and_information_schema = ON */`,
    QUERY_TIMEOUT,
  );
  await db.query('SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ', QUERY_TIMEOUT);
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

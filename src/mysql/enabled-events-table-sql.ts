/** SQL for the table that records which scheduled events are enabled on the primary (docs/adr/0028). */

const SCHEMA = 'mysql_operator';
const TABLE = 'enabled_events';

export const EVENT_RECORD = `${SCHEMA}.${TABLE}`;

/**
 * Returns an SQL expression that hashes a row of information_schema.EVENTS. `altered` is an SQL expression
 * for the time of the event's last change, in seconds since the epoch.
 */
export const eventFingerprintAt = (altered: string): string =>
  `CAST(SHA2(CONCAT_WS(' ', HEX(EVENT_SCHEMA), HEX(EVENT_NAME), HEX(DEFINER), ${altered}), 256) AS BINARY)`;

/**
 * An SQL expression for the hash under which a scheduled event is recorded as enabled. It is the same on all
 * members and changes with every ALTER EVENT, so a new primary never enables an event that was disabled after
 * it was recorded.
 */
export const EVENT_FINGERPRINT = eventFingerprintAt('UNIX_TIMESTAMP(LAST_ALTERED)');

/**
 * The setup statement of a session that writes the record of enabled events. The short idle timeout keeps an
 * abandoned session from holding its locks for long.
 */
export const EVENT_SESSION = 'SET wait_timeout = 30';

/** A query that returns one row if the table of enabled events exists. */
export const FIND_EVENT_RECORD = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${SCHEMA}' AND TABLE_NAME = '${TABLE}'`;

/**
 * The statements that create the table of enabled events. Run them only if the table is missing, because even
 * with IF NOT EXISTS they are logged as transactions.
 */
export const CREATE_EVENT_RECORD =
  `CREATE DATABASE IF NOT EXISTS ${SCHEMA};` +
  ` CREATE TABLE IF NOT EXISTS ${EVENT_RECORD} (fingerprint BINARY(64) PRIMARY KEY) ENGINE = InnoDB`;

/** Returns the arguments for a CONCAT that quotes the value of the SQL expression `name` as an identifier. */
const backquoted = (name: string): string => `'\`', REPLACE(${name}, '\`', '\`\`'), '\`'`;
const HOST = "SUBSTRING_INDEX(DEFINER, '@', -1)";
const USER = `LEFT(DEFINER, CHAR_LENGTH(DEFINER) - CHAR_LENGTH(${HOST}) - 1)`;
export const EVENT_NAME = 'EVENT_NAME COLLATE utf8_bin';
/**
 * An SQL expression that builds `ALTER DEFINER = … EVENT schema.name` for an event. Without the DEFINER
 * clause, ALTER EVENT would make the session's account the definer.
 */
const ALTER = `CONCAT('ALTER DEFINER = ', ${backquoted(USER)}, '@', ${backquoted(HOST)}, ' EVENT ', ${backquoted('EVENT_SCHEMA')}, '.', ${backquoted(EVENT_NAME)})`;

/**
 * Returns a query for the beginning of an event's ALTER EVENT statement, encoded in `charset`, as hex. The
 * query returns no row if the character set cannot represent the names. `from` is a FROM clause with a WHERE.
 */
export function alterEventPrefixQuery(from: string, charset: string): string {
  const encoded = `CONVERT(${ALTER} USING ${charset})`;
  return `SELECT HEX(${encoded}) ${from} AND HEX(CONVERT(${encoded} USING utf8mb4)) = HEX(${ALTER})`;
}

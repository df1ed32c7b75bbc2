/** The record of the scheduled events that are enabled on the primary (docs/adr/0028), as SQL. */
const [SCHEMA, TABLE] = ['mysql_operator', 'enabled_events'];

export const EVENT_RECORD = `${SCHEMA}.${TABLE}`;

/** An expression on information_schema.EVENTS. `altered` is an expression too: seconds since the epoch. */
export const eventFingerprintAt = (altered: string): string =>
  `CAST(SHA2(CONCAT_WS(' ', HEX(EVENT_SCHEMA), HEX(EVENT_NAME), HEX(DEFINER), ${altered}), 256) AS BINARY)`;

/** The same on all members, and another after every ALTER EVENT: a record that is behind enables nothing. */
export const EVENT_FINGERPRINT = eventFingerprintAt('UNIX_TIMESTAMP(LAST_ALTERED)');

/** One statement, for each session that writes the record: no lock may be held for long. */
export const EVENT_SESSION = 'SET wait_timeout = 30';

/** One row when the record exists. */
export const FIND_EVENT_RECORD = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = '${SCHEMA}' AND TABLE_NAME = '${TABLE}'`;

/** Two statements. Only for a record that was not found: IF NOT EXISTS alone would be a transaction each time. */
export const CREATE_EVENT_RECORD =
  `CREATE DATABASE IF NOT EXISTS ${SCHEMA};` +
  ` CREATE TABLE IF NOT EXISTS ${EVENT_RECORD} (fingerprint BINARY(64) PRIMARY KEY) ENGINE = InnoDB`;

/** Arguments of CONCAT. */
const backquoted = (name: string): string => `'\`', REPLACE(${name}, '\`', '\`\`'), '\`'`;
const HOST = "SUBSTRING_INDEX(DEFINER, '@', -1)";
const USER = `LEFT(DEFINER, CHAR_LENGTH(DEFINER) - CHAR_LENGTH(${HOST}) - 1)`;
export const EVENT_NAME = 'EVENT_NAME COLLATE utf8_bin';
/** An expression: the statement up to the event's name. Without a definer, ALTER EVENT would store the account of its session. */
const ALTER = `CONCAT('ALTER DEFINER = ', ${backquoted(USER)}, '@', ${backquoted(HOST)}, ' EVENT ', ${backquoted('EVENT_SCHEMA')}, '.', ${backquoted(EVENT_NAME)})`;

/** One row: that beginning of ALTER EVENT in `charset`, as hex. None when the character set cannot spell it. `from` ends with a condition. */
export function spelledAlteration(from: string, charset: string): string {
  const spelled = `CONVERT(${ALTER} USING ${charset})`;
  return `SELECT HEX(${spelled}) ${from} AND HEX(CONVERT(${spelled} USING utf8mb4)) = HEX(${ALTER})`;
}

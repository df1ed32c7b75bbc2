/**
 * Defines the layout and the types of the binlog events that the operator reads.
 *
 * Each event has a header of 19 bytes: timestamp (4), type (1), server_id (4), length including the header
 * (4), position (4) and flags (2). All numbers are little-endian. Source: MySQL's libs/mysql/binlog/event.
 */

/** The first bytes of every binlog file. */
export const MAGIC = Buffer.from('\xfebin', 'latin1');

export const HEADER = 19;
export const TYPE_AT = 4;
export const SERVER_ID_AT = 5;
export const LENGTH_AT = 9;

/**
 * The type codes of boundary events, which either start a transaction or lie outside any transaction. Every
 * other event belongs to the transaction that was started last.
 */
export const BOUNDARY_EVENTS = {
  stop: 3,
  rotate: 4,
  format: 15,
  heartbeat: 27,
  transaction: 33,
  previousGtids: 35,
  newHeartbeat: 41,
  /** Starts a transaction whose GTID has a tag (MySQL 8.3 and later). */
  taggedTransaction: 42,
} as const;

/**
 * The type codes of events that record a change as a statement or an incident, instead of as rows. MySQL
 * never compresses a transaction with such a change, nor a boundary event (MySQL manual, Binary Log
 * Transaction Compression). Readers can therefore pass a compressed payload on without expanding it.
 */
export const STATEMENT_EVENTS = { query: 2, loadData: 18, incident: 26 } as const;

export const typeOf = (event: Buffer): number | undefined => event[TYPE_AT];

export const isTransaction = (event: Buffer): boolean =>
  typeOf(event) === BOUNDARY_EVENTS.transaction || typeOf(event) === BOUNDARY_EVENTS.taggedTransaction;

/** Returns the MySQL version (`@@version`) of the server that wrote a format description event. */
export const versionIn = (event: Buffer): string =>
  event.toString('latin1', HEADER + 2, HEADER + 52).replace(/\0+$/, '');

/** True if `event` has `bytes` at the offset `at`. For a few bytes, this is faster than `Buffer.compare`. */
export function hasBytesAt(event: Buffer, at: number, bytes: Buffer): boolean {
  for (let index = 0; index < bytes.length; index += 1) if (event[at + index] !== bytes[index]) return false;
  return true;
}

const VIEW_CHANGE = 37;

/**
 * True if `file`, which holds the first bytes of a binlog file, has a Group Replication view change event.
 */
export function hasViewChange(file: Buffer): boolean {
  for (
    let at = MAGIC.length;
    at + HEADER <= file.length;
    at += Math.max(HEADER, file.readUInt32LE(at + LENGTH_AT))
  )
    if (file[at + TYPE_AT] === VIEW_CHANGE) return true;
  return false;
}

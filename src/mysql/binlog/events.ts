/**
 * What this program must know about the events of a binary log. Each begins with 19 bytes: time (4), type (1), server_id (4), length with
 * these bytes (4), position (4), flags (2). All numbers are little-endian. Source: MySQL's libs/mysql/binlog/event.
 */

/** The first bytes of every binlog file. */
export const MAGIC = Buffer.from('\xfebin', 'latin1');

export const HEADER = 19;
export const TYPE_AT = 4;
export const SERVER_ID_AT = 5;
export const LENGTH_AT = 9;

/** The events that begin something. Every other event belongs to the transaction before it. */
export const BEGINS = {
  stop: 3,
  rotate: 4,
  format: 15,
  heartbeat: 27,
  transaction: 33,
  previousGtids: 35,
  newHeartbeat: 41,
  /** Since 8.3, for GTIDs with a tag. */
  taggedTransaction: 42,
} as const;

/** The events of a transaction that tell of changes in words, and not as rows. */
export const TELLS = { query: 2, loadData: 18, incident: 26 } as const;

export const typeOf = (event: Buffer): number | undefined => event[TYPE_AT];

export const isTransaction = (event: Buffer): boolean =>
  typeOf(event) === BEGINS.transaction || typeOf(event) === BEGINS.taggedTransaction;

/** `SELECT @@version` of the server that wrote this format event. */
export const versionIn = (event: Buffer): string =>
  event.toString('latin1', HEADER + 2, HEADER + 52).replace(/\0+$/, '');

const VIEW_CHANGE = 37;

/** Whether this beginning of a binlog file has a change of the group's view. */
export function hasViewChange(file: Buffer): boolean {
  for (
    let at = MAGIC.length;
    at + HEADER <= file.length;
    at += Math.max(HEADER, file.readUInt32LE(at + LENGTH_AT))
  )
    if (file[at + TYPE_AT] === VIEW_CHANGE) return true;
  return false;
}

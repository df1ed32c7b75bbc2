/** Reads and changes the flags of row events. Source: MySQL's libs/mysql/binlog/event/rows_event.h. */
import { HEADER, TYPE_AT } from '../binlog/event-format.ts';
import { ROW_KINDS, type RowKind } from '../binlog/row-images.ts';

const FLAGS_AT = HEADER + 6;
/** The bytes of a row event up to the end of its flags. */
export const ROWS_HEAD_BYTES = FLAGS_AT + 2;

export const FLAG = {
  endOfStatement: 1,
  /** The rows are applied without foreign key checks, and so without cascades. */
  unchecked: 2,
  /**
   * The source handles foreign keys in its SQL layer, as MySQL 9.6 and later can. It then logs the rows that
   * a cascade changes, in unchecked events before the parent's.
   */
  loggedCascades: 16,
} as const;

export const hasFlag = (event: Buffer, flag: number): boolean => (event.readUInt8(FLAGS_AT) & flag) !== 0;

/** Returns a copy of the event in which the flags `on` are set, and then the flags `off` are cleared. */
export function withFlags(event: Buffer, on: number, off = 0): Buffer {
  const copy = Buffer.from(event);
  copy.writeUInt8((copy.readUInt8(FLAGS_AT) | on) & ~off, FLAGS_AT);
  return copy;
}

/** Returns undefined for an event that holds no rows. */
export const kindOf = (event: Buffer): RowKind | undefined => ROW_KINDS[event.readUInt8(TYPE_AT)];

export const isDelete = (event: Buffer): boolean => kindOf(event) === 'delete';

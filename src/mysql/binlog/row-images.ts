/**
 * Splits the rows of row events into their values, without interpreting them. A value keeps the bytes that
 * MySQL has written, so it can be put into another event unchanged. Source: MySQL's
 * libs/mysql/binlog/event/rows_event.h, and `calc_field_size` in binary_log_funcs.cpp.
 */
import { HEADER, TYPE_AT } from './event-format.ts';

export const TABLE_MAP_EVENT = 19;
export type RowKind = 'insert' | 'update' | 'delete';
export const PARTIAL_UPDATE = 39;
const FIRST_OF_VERSION_2 = 30;
/** The kinds of row events by type code: version 1, version 2, and the partial update of JSON values. */
export const ROW_KINDS: Readonly<Record<number, RowKind>> = {
  23: 'insert',
  24: 'update',
  25: 'delete',
  30: 'insert',
  31: 'update',
  32: 'delete',
  [PARTIAL_UPDATE]: 'update',
};

/** A column's type code, and the bytes that describe it further, such as its maximum length. */
export interface LoggedColumn {
  readonly type: number;
  readonly metadata: Buffer;
}

export interface TableMap {
  readonly database: string;
  readonly table: string;
  readonly columns: readonly LoggedColumn[];
  /** The optional metadata. The server needs it for the dimensions of a VECTOR. */
  readonly optional?: Buffer;
}

/** A row's values by column. A value is null for NULL, and undefined if the event leaves the column out. */
export type RowImage = readonly (Buffer | null | undefined)[];

export interface RowChange {
  readonly before?: RowImage;
  readonly after?: RowImage;
}

const TYPE = { varchar: 15, bit: 16, json: 245, decimal: 246, enum: 247, set: 248, char: 254 } as const;
/** The sizes of the integers, floats, dates and old time types. */
const FIXED_BYTES: Readonly<Record<number, number>> = {
  ...{ 1: 1, 2: 2, 9: 3, 3: 4, 8: 8, 4: 4, 5: 8 },
  ...{ 7: 4, 10: 3, 11: 3, 12: 8, 13: 1, 14: 3 },
};
/** The sizes of TIMESTAMP, DATETIME and TIME without their fractional seconds. */
const TIME_BYTES: Readonly<Record<number, number>> = { 17: 4, 18: 5, 19: 3 };
/** VECTOR, JSON, BLOB with TEXT, and GEOMETRY, whose metadata is the size of a value's length. */
const BLOB_TYPES: readonly number[] = [242, TYPE.json, 252, 255];
const WITH_ONE_BYTE: readonly number[] = [4, 5, 17, 18, 19, ...BLOB_TYPES];
const WITH_TWO_BYTES: readonly number[] = [TYPE.varchar, TYPE.bit, TYPE.decimal, TYPE.char];

const metadataBytes = (type: number): number =>
  WITH_TWO_BYTES.includes(type) ? 2 : Number(WITH_ONE_BYTE.includes(type));

/** A DECIMAL takes four bytes for nine digits, separately before and after the point. */
const digitBytes = (digits: number): number => Math.floor(digits / 9) * 4 + Math.ceil((digits % 9) / 2);

/** Returns the size of a value, including the length with which it may begin. */
function valueBytes({ type, metadata }: LoggedColumn, event: Buffer, at: number): number {
  const fixed = FIXED_BYTES[type];
  if (fixed) return fixed;
  const [first = 0, second = 0] = metadata;
  const withLength = (bytes: number): number => bytes + event.readUIntLE(at, bytes);
  const time = TIME_BYTES[type];
  if (time) return time + Math.ceil(first / 2);
  if (BLOB_TYPES.includes(type)) return withLength(first);
  if (type === TYPE.varchar) return withLength(second > 0 ? 2 : 1);
  if (type === TYPE.bit) return second + Math.sign(first);
  if (type === TYPE.decimal) return digitBytes(first - second) + digitBytes(second);
  if (type !== TYPE.char) throw new Error(`the binary log has a column of the unknown type ${type}`);
  if (first === TYPE.enum || first === TYPE.set) return second;
  // A CHAR of over 255 bytes keeps the two high bits of its size in the first byte, which then differs.
  return withLength(first === TYPE.char ? 1 : 2);
}

const LENGTH_BYTES: Readonly<Record<number, number>> = { 252: 2, 253: 3 };

export class Cursor {
  readonly event: Buffer;
  at: number;

  /** By default, the position begins after the table's id and the flags. */
  constructor(event: Buffer, at = HEADER + 8) {
    this.event = event;
    this.at = at;
  }

  take(bytes: number): Buffer {
    this.at += bytes;
    if (bytes < 0 || this.at > this.event.length)
      throw new Error('a row event of the binary log is too short');
    return this.event.subarray(this.at - bytes, this.at);
  }

  /** Reads a length-encoded integer. */
  integer(): number {
    const first = this.take(1).readUInt8();
    const bytes = LENGTH_BYTES[first];
    return bytes ? this.take(bytes).readUIntLE(0, bytes) : first;
  }

  name(): string {
    return this.take(this.take(1).readUInt8() + 1)
      .subarray(0, -1)
      .toString();
  }

  bitmap(bits: number): Buffer {
    return this.take(Math.ceil(bits / 8));
  }
}

const isSet = (bitmap: Buffer, index: number): boolean =>
  ((bitmap[index >> 3] ?? 0) & (1 << (index & 7))) > 0;

/** Returns the number by which a row event refers to its table map. */
export const tableIdIn = (event: Buffer): number => event.readUIntLE(HEADER, 6);

export function parseTableMap(event: Buffer): TableMap {
  const cursor = new Cursor(event);
  const [database, table] = [cursor.name(), cursor.name()];
  const types = cursor.take(cursor.integer());
  cursor.integer();
  const columns = [...types].map((type) => ({ type, metadata: cursor.take(metadataBytes(type)) }));
  cursor.bitmap(columns.length);
  return { database, table, columns, optional: event.subarray(cursor.at) };
}

/** The type of the optional metadata that has the columns' names, under `binlog_row_metadata=FULL`. */
const NAMES_FIELD = 4;

/** Returns the columns' names, or undefined if the table map has none. */
export function columnNamesIn({ optional = Buffer.alloc(0) }: TableMap): string[] | undefined {
  for (const fields = new Cursor(optional, 0); fields.at < optional.length;) {
    const type = fields.take(1).readUInt8();
    const field = new Cursor(fields.take(fields.integer()), 0);
    if (type !== NAMES_FIELD) continue;
    const names: string[] = [];
    while (field.at < field.event.length) names.push(field.take(field.integer()).toString());
    return names;
  }
  return undefined;
}

/** Yields the rows of an event that has no checksum. The values share the event's memory. */
export function* rowsIn(event: Buffer, { columns }: TableMap): Generator<RowChange> {
  const type = event.readUInt8(TYPE_AT);
  const kind = ROW_KINDS[type];
  const cursor = new Cursor(event);
  if (type >= FIRST_OF_VERSION_2) cursor.take(cursor.take(2).readUInt16LE() - 2);
  const width = cursor.integer();
  const imageReader = (): (() => RowImage) => {
    const present = cursor.bitmap(width);
    const count = columns.filter((_, index) => isSet(present, index)).length;
    return () => {
      const nulls = cursor.bitmap(count);
      let place = 0;
      return columns.map((column, index) => {
        if (!isSet(present, index)) return undefined;
        return isSet(nulls, place++) ? null : cursor.take(valueBytes(column, event, cursor.at));
      });
    };
  };
  const readBefore = kind === 'insert' ? undefined : imageReader();
  const readAfter = kind === 'delete' ? undefined : imageReader();
  const jsonColumns = columns.filter((column) => column.type === TYPE.json).length;
  // An insert that names no column has an empty row, so the first row is read even if no byte is left.
  do {
    const start = cursor.at;
    const before = readBefore?.();
    if (type === PARTIAL_UPDATE && cursor.integer() & 1) cursor.bitmap(jsonColumns);
    const after = readAfter?.();
    if (cursor.at === start && start < event.length) throw new Error('a row event has bytes but no columns');
    yield { ...(before && { before }), ...(after && { after }) };
  } while (cursor.at < event.length);
}

export const isSameValue = (one: RowImage[number], other: RowImage[number]): boolean =>
  one && other ? one.equals(other) : one === other;

/**
 * Builds BINLOG statements from row images. The server applies such rows as a replica would: it fires no
 * trigger, and finds a row by its key without comparing other values. The session must first have been sent
 * a format description event that announces no checksums.
 */
import { HEADER, LENGTH_AT, SERVER_ID_AT, TYPE_AT } from './event-format.ts';
import { type RowChange, type RowImage, TABLE_MAP_EVENT, type TableMap } from './row-images.ts';

const EVENT = { insert: 30, update: 31, delete: 32 } as const;
const ROWS_FLAG = { endOfStatement: 1, noForeignKeyChecks: 2 } as const;
const MAP_FLAG = { exactBitLengths: 1, generatedPrimaryKey: 4 } as const;
const TABLE_ID = 1;

export interface RowTarget extends TableMap {
  /** True if the first column is a primary key that the server has generated. */
  readonly hasGeneratedKey?: boolean;
}

export const binlogStatement = (events: Buffer): string => `BINLOG '${events.toString('base64')}'`;

/** Returns a length-encoded integer below 65,536. */
const integer = (value: number): Buffer =>
  Buffer.from(value < 251 ? [value] : [252, value & 0xff, value >> 8]);

function bitmap(bits: readonly boolean[]): Buffer {
  const bytes = Buffer.allocUnsafe(Math.ceil(bits.length / 8)).fill(0);
  for (let index = 0; index < bits.length; index += 1)
    if (bits[index]) bytes[index >> 3] = (bytes[index >> 3] ?? 0) | (1 << (index & 7));
  return bytes;
}

function eventOf(type: number, flags: number, body: readonly Buffer[]): Buffer {
  const event = Buffer.concat([Buffer.alloc(HEADER + 8), ...body]);
  event.writeUInt32LE(Math.floor(Date.now() / 1_000));
  event.writeUInt8(type, TYPE_AT);
  event.writeUInt32LE(1, SERVER_ID_AT);
  event.writeUInt32LE(event.length, LENGTH_AT);
  event.writeUIntLE(TABLE_ID, HEADER, 6);
  event.writeUInt16LE(flags, HEADER + 6);
  return event;
}

function tableMapEvent({ database, table, columns, optional, hasGeneratedKey }: RowTarget): Buffer {
  const name = (text: string): Buffer[] => [Buffer.of(Buffer.byteLength(text)), Buffer.from(`${text}\0`)];
  const metadata = Buffer.concat(columns.map((column) => column.metadata));
  return eventOf(
    TABLE_MAP_EVENT,
    MAP_FLAG.exactBitLengths | (hasGeneratedKey ? MAP_FLAG.generatedPrimaryKey : 0),
    [
      ...name(database),
      ...name(table),
      integer(columns.length),
      Buffer.from(columns.map(({ type }) => type)),
      integer(metadata.length),
      metadata,
      bitmap(columns.map(() => true)),
      ...(optional ? [optional] : []),
    ],
  );
}

/** Returns the bitmap of the columns that an image has. */
export const presenceOf = (image: RowImage): Buffer => bitmap(image.map((value) => value !== undefined));

/** Returns the pieces of an image as it stands in an event. */
export function bytesOf(image: RowImage): Buffer[] {
  const present = image.filter((value) => value !== undefined);
  return [bitmap(present.map((value) => value === null)), ...present.filter((value) => value !== null)];
}

/** The rows that share one event, because they are of one kind and have the same columns. */
interface Run {
  readonly type: number;
  readonly presence: Buffer;
  readonly rows: Buffer[];
}

/** Collects the changes of one table for a statement. */
export class RowStatement {
  readonly #target: RowTarget;
  readonly #flags: number;
  readonly #runs: Run[] = [];
  /** The size of the rows so far. */
  bytes = 0;

  /** Unless `isChecked`, the rows are applied without foreign key checks, and so without cascades. */
  constructor(target: RowTarget, isChecked: boolean) {
    this.#flags = isChecked ? 0 : ROWS_FLAG.noForeignKeyChecks;
    this.#target = target;
  }

  add({ before, after }: RowChange): void {
    const images = [before, after].filter((image) => image !== undefined);
    const type = before && after ? EVENT.update : EVENT[before ? 'delete' : 'insert'];
    const presence = Buffer.concat(images.map(presenceOf));
    const row = Buffer.concat(images.flatMap(bytesOf));
    const last = this.#runs.at(-1);
    const isSameRun = last?.type === type && last.presence.equals(presence);
    if (isSameRun) last.rows.push(row);
    else this.#runs.push({ type, presence, rows: [row] });
    this.bytes += row.length + (isSameRun ? 0 : 2 * HEADER + presence.length);
  }

  toString(): string {
    const noExtraData = Buffer.of(2, 0);
    const events = this.#runs.map(({ type, presence, rows }, index) =>
      eventOf(type, this.#flags | (index === this.#runs.length - 1 ? ROWS_FLAG.endOfStatement : 0), [
        noExtraData,
        integer(this.#target.columns.length),
        presence,
        Buffer.concat(rows),
      ]),
    );
    return binlogStatement(Buffer.concat([tableMapEvent(this.#target), ...events]));
  }
}

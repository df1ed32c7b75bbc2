/** Parses and builds OK and error packets, and parses EOF packets and rows of the text protocol. */
import { EMPTY, int, lengthEncodedString, Reader, raw } from './bytes.ts';
import { FIRST_BYTE, FULL_PACKET_BYTES, HEADER_BYTES, STATUS, TRACKED } from './constants.ts';

/** A MySQL error packet, either received from the server or created by the pooler. */
export class SqlError extends Error {
  override readonly name = 'SqlError';
  readonly errno: number;
  /**
   * The SQLSTATE. It is '' in an error that replaces the greeting, when no protocol has been negotiated yet.
   */
  readonly state: string;

  constructor(errno: number, state: string, message: string) {
    super(message);
    this.errno = errno;
    this.state = state;
  }

  get payload(): Buffer {
    return Buffer.concat([
      int(1, FIRST_BYTE.ERROR),
      int(2, this.errno),
      raw(this.state && `#${this.state}`),
      raw(this.message),
    ]);
  }
}

export function parseError(payload: Buffer): SqlError {
  const reader = new Reader(payload, 1);
  const errno = reader.int(2);
  const [, state = '', message = ''] = /^(?:#(.{5}))?(.*)$/s.exec(reader.rest().toString('latin1')) ?? [];
  return new SqlError(errno, state, message);
}

/** One change of session state, as a session tracker reports it in an OK packet. */
export interface SessionStateChange {
  readonly kind: number;
  /** The first field of the tracker's data: a variable's name, a schema name, or the transaction state. */
  readonly subject: string;
  /** The new value if a system variable has changed, and otherwise ''. */
  readonly value: string;
  readonly bytes: Buffer;
}

/**
 * The OK or EOF packet that ends a result. An EOF packet has no session tracker data, so it lacks `changes`.
 */
export interface ResultEndPacket {
  readonly status: number;
  readonly warnings: number;
  readonly changes?: readonly SessionStateChange[];
  readonly head?: Buffer;
}

export interface Ok extends ResultEndPacket {
  readonly changes: readonly SessionStateChange[];
  /**
   * The raw bytes before the status flags: the packet's first byte, the affected rows and the last insert id.
   */
  readonly head: Buffer;
  readonly info: Buffer;
}

/**
 * The type code SESSION_TRACK_STATE_CHANGE. Its data does not begin with a length-encoded string, and is
 * skipped.
 */
const STATE_CHANGE = 2;
/**
 * The type code SESSION_TRACK_GTIDS. Its data does not begin with a length-encoded string, and is skipped.
 */
const GTIDS = 3;

/** Parses an OK packet from a connection that has the capability CLIENT_SESSION_TRACK. */
export function parseOk(payload: Buffer): Ok {
  const reader = new Reader(payload, 1);
  reader.length();
  reader.length();
  const head = payload.subarray(0, reader.at);
  const status = reader.int(2);
  const warnings = reader.int(2);
  const info = reader.isAtEnd ? EMPTY : reader.counted();
  const changes = status & STATUS.STATE_CHANGED && !reader.isAtEnd ? parseChanges(reader.counted()) : [];
  return { head, status, warnings, info, changes };
}

function parseChanges(all: Buffer): SessionStateChange[] {
  const changes: SessionStateChange[] = [];
  for (const reader = new Reader(all); !reader.isAtEnd;) {
    const from = reader.at;
    const kind = reader.int(1);
    const data = reader.counted();
    const fields = new Reader(data);
    const subject = kind === STATE_CHANGE || kind === GTIDS ? '' : fields.counted().toString('latin1');
    const value = kind === TRACKED.VARIABLE ? fields.counted().toString('latin1') : '';
    changes.push({ kind, subject, value, bytes: all.subarray(from, reader.at) });
  }
  return changes;
}

export function okPayload({ head, status, warnings, info, changes }: Ok): Buffer {
  const hasChanges = changes.length > 0;
  const flags = hasChanges ? status | STATUS.STATE_CHANGED : status & ~STATUS.STATE_CHANGED;
  return Buffer.concat([
    head,
    int(4, warnings * 0x1_0000 + flags),
    hasChanges || info.length > 0 ? lengthEncodedString(info) : EMPTY,
    hasChanges ? lengthEncodedString(Buffer.concat(changes.map(({ bytes }) => bytes))) : EMPTY,
  ]);
}

/** Returns the OK packet for a command that affects no rows. */
export const plainOk = (status: number, warnings = 0): Ok => ({
  head: Buffer.alloc(3),
  status,
  warnings,
  info: EMPTY,
  changes: [],
});

export function parseEof(payload: Buffer): ResultEndPacket {
  const reader = new Reader(payload, 1);
  return { warnings: reader.int(2), status: reader.int(2) };
}

export type Row = readonly (string | null)[];

export function parseRow(payload: Buffer): Row {
  const row: (string | null)[] = [];
  for (const reader = new Reader(payload); !reader.isAtEnd;) {
    const isNull = payload[reader.at] === FIRST_BYTE.FILE;
    if (isNull) reader.bytes(1);
    row.push(isNull ? null : reader.counted().toString('latin1'));
  }
  return row;
}

/**
 * The size of the fixed-length fields at the end of a column definition. The first of them is the collation.
 */
const FIXED_DEFINITION_BYTES = 12;

/** Returns the collation id of the last column, given all packets of a result set. */
export function lastCollationIn(packets: Buffer): number {
  const reader = new Reader(packets);
  const next = (): Buffer => reader.bytes(reader.int(HEADER_BYTES) & FULL_PACKET_BYTES);
  let last = next();
  for (let left = new Reader(last).length(); left > 0; left -= 1) last = next();
  return last.readUInt16LE(last.length - FIXED_DEFINITION_BYTES);
}

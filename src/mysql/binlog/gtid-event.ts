/** Parses the GTID event that starts a transaction, for its GTID, commit time, origin server and length. */
import { BOUNDARY_EVENTS, HEADER, hasBytesAt, SERVER_ID_AT, typeOf } from './event-format.ts';

export interface Transaction {
  /** The part of the GTID before the transaction number: `uuid` or `uuid:tag`. */
  readonly source: string;
  readonly number: number;
  /**
   * The commit time in microseconds since the epoch, by the clock of the primary that committed the
   * transaction. It is the same in the logs of all members.
   */
  readonly committedAt: number;
  /** The server_id of the primary that committed the transaction. */
  readonly origin: number;
}

export function transactionIn(event: Buffer): Transaction {
  const { source, number, committedAt } = fieldsOf(event);
  return { source, number, committedAt, origin: event.readUInt32LE(SERVER_ID_AT) };
}

/**
 * False if the GTID event marks its transaction as holding only row events, which rules out DDL. mysqlbinlog
 * prints that case as `rbr_only=yes`.
 */
export const mayHaveStatement = (event: Buffer): boolean => (fieldsOf(event).flags & 1) === 1;

/**
 * Returns the size in bytes of the transaction that a GTID event starts, including that event. Returns 0 for
 * MySQL 5.7, which does not record the size.
 */
export const transactionLengthIn = (event: Buffer): number => fieldsOf(event).length;

/** Returns the microseconds from the original commit of a transaction to its commit in this log. */
export function commitDelayIn(event: Buffer): number {
  if (typeOf(event) === BOUNDARY_EVENTS.taggedTransaction) return tagged(event).delay;
  if (!hasTime(event) || !hasOriginal(event)) return 0;
  const own = event.readUInt32LE(TIME_AT) + (event.readUIntLE(TIME_AT + 4, 3) & 0x7f_ffff) * 2 ** 32;
  return own - timeIn(event);
}

/**
 * Returns a copy of a GTID event whose `last_committed` is 0, with its old checksum. An applier starts such a
 * transaction only when all earlier ones have committed.
 */
export function withoutCommitParent(event: Buffer): Buffer {
  const copy = Buffer.from(event);
  if (typeOf(event) === BOUNDARY_EVENTS.taggedTransaction) tagged(copy, true);
  else copy.fill(0, PARENT_AT, PARENT_AT + 8);
  return copy;
}

type Fields = Omit<Transaction, 'origin'> & { readonly length: number; readonly flags: number };

const fieldsOf = (event: Buffer): Fields =>
  typeOf(event) === BOUNDARY_EVENTS.taggedTransaction ? tagged(event) : plain(event);

/**
 * The offsets of the fields in an untagged GTID event. A server that replicated the transaction writes two
 * commit times: its own, and then the original one.
 */
const UUID_AT = HEADER + 1;
const NUMBER_AT = HEADER + 17;
const PARENT_AT = HEADER + 26;
const TIME_AT = HEADER + 42;
const TIME_BYTES = 7;

const plain = (event: Buffer): Fields => ({
  source: plainUuid(event),
  number: event.readUInt32LE(NUMBER_AT) + event.readUInt32LE(NUMBER_AT + 4) * 2 ** 32,
  // MySQL 5.7 records no commit time, so fall back to the second in which the transaction began.
  committedAt: timeIn(event) || event.readUInt32LE(0) * 1_000_000,
  length: plainLength(event),
  flags: event.readUInt8(HEADER),
});

/** The UUID that was formatted last. Nearly all transactions of a log have the same one. */
let lastUuid: { readonly bytes: Buffer; readonly text: string } | undefined;

function plainUuid(event: Buffer): string {
  if (!lastUuid || !hasBytesAt(event, UUID_AT, lastUuid.bytes)) {
    const bytes = Buffer.from(event.subarray(UUID_AT, UUID_AT + 16));
    lastUuid = { bytes, text: uuidFrom(bytes.toString('hex')) };
  }
  return lastUuid.text;
}

/** Returns the original commit time of an untagged GTID event in microseconds, or 0 if it has none. */
function timeIn(event: Buffer): number {
  if (!hasTime(event)) return 0;
  const at = hasOriginal(event) ? TIME_AT + TIME_BYTES : TIME_AT;
  return event.readUInt32LE(at) + event.readUIntLE(at + 4, 3) * 2 ** 32;
}

const hasTime = (event: Buffer): boolean => event.length >= TIME_AT + TIME_BYTES;
/**
 * True if the original commit time follows the server's own. The highest bit of the first time flags this.
 */
const hasOriginal = (event: Buffer): boolean => event.readUInt8(TIME_AT + TIME_BYTES - 1) >= 0x80;

/**
 * Returns the transaction length from an untagged GTID event. The length follows the commit times as a
 * length-encoded integer: a first byte up to 250 is the value, and a greater one announces more bytes.
 */
function plainLength(event: Buffer): number {
  if (!hasTime(event)) return 0;
  const at = TIME_AT + TIME_BYTES * (hasOriginal(event) ? 2 : 1);
  const first = event.readUInt8(at);
  const bytes = FOLLOWING[first];
  return bytes ? event.readUIntLE(at + 1, bytes) : first;
}

/**
 * The number of bytes to read of a length-encoded integer, by its first byte. Eight bytes follow 254, but the
 * last two are always zero.
 */
const FOLLOWING: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 6 };

const uuidFrom = (hex: string): string =>
  `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;

/**
 * Parses a tagged GTID event, which is a sequence of numbered fields with variable-length integers. Source:
 * MySQL's libs/mysql/serialization and `Gtid_event::define_fields`. `clearsParent` changes the event.
 */
function tagged(event: Buffer, clearsParent = false): Fields & { readonly delay: number } {
  const message = new Message(event, HEADER);
  // Skip the header: the encoding version, the length, and the id of the last mandatory field.
  for (let head = 0; head < 3; head += 1) message.integer();
  let source = '';
  let number = 0;
  let time = 0;
  let original = 0;
  let flags = 0;
  let field = message.integer();
  for (; field < FIELD.length; field = message.integer()) {
    if (field === FIELD.flags) flags = message.integer();
    else if (field === FIELD.uuid) source = uuidFrom(message.bytes(16).toString('hex'));
    else if (field === FIELD.number) number = message.integer() / 2;
    else if (field === FIELD.tag) source += `:${message.text()}`;
    else if (field === FIELD.time) time = message.integer();
    else if (field === FIELD.originalTime) original = message.integer();
    else message.integer(clearsParent && field === FIELD.parent);
  }
  const committedAt = original || time;
  return { source, number, committedAt, delay: time - committedAt, flags, length: message.integer() };
}

const FIELD = {
  flags: 0,
  uuid: 1,
  number: 2,
  tag: 3,
  parent: 4,
  time: 6,
  originalTime: 7,
  length: 8,
} as const;

class Message {
  readonly #event: Buffer;
  #at: number;

  constructor(event: Buffer, at: number) {
    this.#event = event;
    this.#at = at;
  }

  /**
   * Reads a variable-length integer. The number of trailing 1 bits in the first byte is the number of bytes
   * that follow. For a signed field, the result is twice the value. `clears` overwrites it with a zero of the
   * same length.
   */
  integer(clears = false): number {
    const first = this.#event.readUInt8(this.#at);
    const length = 32 - Math.clz32(~first & (first + 1));
    let high = 0;
    for (let index = length - 1; index > 0; index -= 1)
      high = high * 256 + this.#event.readUInt8(this.#at + index);
    if (clears)
      this.#event.fill(0, this.#at, this.#at + length).writeUInt8((1 << (length - 1)) - 1, this.#at);
    this.#at += length;
    return high * 2 ** (8 - length) + (first >> length);
  }

  /** Reads `count` bytes, each of which is encoded as a variable-length integer. */
  bytes(count: number): Buffer {
    return Buffer.from(Array.from({ length: count }, () => this.integer()));
  }

  text(): string {
    const length = this.integer();
    this.#at += length;
    return this.#event.toString('latin1', this.#at - length, this.#at);
  }
}

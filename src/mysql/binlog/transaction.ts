/** Reads the event with which a transaction begins: which one it is, when and where it was committed, and how long it is. */
import { BEGINS, HEADER, SERVER_ID_AT, typeOf } from './events.ts';

export interface Transaction {
  /** As in a GTID set: `uuid`, or `uuid:tag`. */
  readonly source: string;
  readonly number: number;
  /** Microseconds since 1970, by the clock of the primary that committed it. The same in the logs of all members. */
  readonly committedAt: number;
  /** server_id of that primary. */
  readonly origin: number;
}

export function transactionIn(event: Buffer): Transaction {
  const { source, number, committedAt } = fieldsOf(event);
  return { source, number, committedAt, origin: event.readUInt32LE(SERVER_ID_AT) };
}

/** False: it has only rows, and so defines no table. `rbr_only` in the output of mysqlbinlog. */
export const mayHaveStatement = (event: Buffer): boolean => (fieldsOf(event).flags & 1) === 1;

/** Bytes of the whole transaction in this log, with this event. 0: MySQL 5.7 does not tell. */
export const lengthIn = (event: Buffer): number => fieldsOf(event).length;

type Fields = Omit<Transaction, 'origin'> & { readonly length: number; readonly flags: number };

const fieldsOf = (event: Buffer): Fields =>
  typeOf(event) === BEGINS.taggedTransaction ? tagged(event) : plain(event);

/** Where the fields of an event without a tag lie. A server that got the transaction from another one writes both commit times. */
const UUID_AT = HEADER + 1;
const NUMBER_AT = HEADER + 17;
const TIME_AT = HEADER + 42;
const TIME_BYTES = 7;

const plain = (event: Buffer): Fields => ({
  source: uuidFrom(event.toString('hex', UUID_AT, UUID_AT + 16)),
  number: event.readUInt32LE(NUMBER_AT) + event.readUInt32LE(NUMBER_AT + 4) * 2 ** 32,
  // MySQL 5.7 has only the whole second in which the transaction began
  committedAt: timeIn(event) || event.readUInt32LE(0) * 1_000_000,
  length: plainLength(event),
  flags: event.readUInt8(HEADER),
});

/** 0 when the primary did not tell. */
function timeIn(event: Buffer): number {
  if (!hasTime(event)) return 0;
  const at = hasOriginal(event) ? TIME_AT + TIME_BYTES : TIME_AT;
  return event.readUInt32LE(at) + event.readUIntLE(at + 4, 3) * 2 ** 32;
}

const hasTime = (event: Buffer): boolean => event.length >= TIME_AT + TIME_BYTES;
/** The highest bit of the first time tells that there is a second one. */
const hasOriginal = (event: Buffer): boolean => event.readUInt8(TIME_AT + TIME_BYTES - 1) >= 0x80;

/** It stands behind the times: in one byte up to 250, otherwise in those that follow. */
function plainLength(event: Buffer): number {
  if (!hasTime(event)) return 0;
  const at = TIME_AT + TIME_BYTES * (hasOriginal(event) ? 2 : 1);
  const first = event.readUInt8(at);
  const bytes = FOLLOWING[first];
  return bytes ? event.readUIntLE(at + 1, bytes) : first;
}

/** By the first byte. After 254 there are eight, but the last two are always zero. */
const FOLLOWING: Readonly<Record<number, number>> = { 252: 2, 253: 3, 254: 6 };

const uuidFrom = (hex: string): string =>
  `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;

/**
 * With a tag, the event is a message of numbered fields, and all integers have a variable length. Source: MySQL's libs/mysql/serialization,
 * and `Gtid_event::define_fields`.
 */
function tagged(event: Buffer): Fields {
  const message = new Message(event, HEADER);
  // version of the coding, length, last field that must be understood
  for (let head = 0; head < 3; head += 1) message.integer();
  let [source, number, time, original, flags] = ['', 0, 0, 0, 0];
  let field = message.integer();
  for (; field < FIELD.length; field = message.integer()) {
    if (field === FIELD.flags) flags = message.integer();
    else if (field === FIELD.uuid) source = uuidFrom(message.bytes(16).toString('hex'));
    else if (field === FIELD.number) number = message.integer() / 2;
    else if (field === FIELD.tag) source += `:${message.text()}`;
    else if (field === FIELD.time) time = message.integer();
    else if (field === FIELD.originalTime) original = message.integer();
    else message.integer();
  }
  return { source, number, committedAt: original || time, flags, length: message.integer() };
}

const FIELD = { flags: 0, uuid: 1, number: 2, tag: 3, time: 6, originalTime: 7, length: 8 } as const;

class Message {
  readonly #event: Buffer;
  #at: number;

  constructor(event: Buffer, at: number) {
    this.#event = event;
    this.#at = at;
  }

  /** The ones at the low end of the first byte tell how many bytes follow. Signed integers come out doubled. */
  integer(): number {
    const first = this.#event.readUInt8(this.#at);
    const length = 32 - Math.clz32(~first & (first + 1));
    let high = 0;
    for (let index = length - 1; index > 0; index -= 1)
      high = high * 256 + this.#event.readUInt8(this.#at + index);
    this.#at += length;
    return high * 2 ** (8 - length) + (first >> length);
  }

  /** Each byte is an integer of its own. */
  bytes(count: number): Buffer {
    return Buffer.from(Array.from({ length: count }, () => this.integer()));
  }

  text(): string {
    const length = this.integer();
    this.#at += length;
    return this.#event.toString('latin1', this.#at - length, this.#at);
  }
}

/** Turns MySQL's binary form of a JSON value into its text. The format is in sql-common/json_binary.h. */
import { isUtf8 } from 'node:buffer';
import { decimalText, doubleText, packedTimeText } from './numbers-and-times.ts';

const TYPE = { smallObject: 0, largeObject: 1, smallArray: 2, largeArray: 3, literal: 4 } as const;
const [STRING, OPAQUE] = [12, 15];
const LITERALS = ['null', 'true', 'false'];
/** MySQL refuses a document that is nested deeper. */
const MAX_DEPTH = 100;

/** The scalars of a fixed size, by their type. */
const SCALARS: Readonly<Record<number, readonly [size: number, read: (bytes: Buffer) => unknown]>> = {
  [TYPE.literal]: [1, (bytes) => LITERALS[bytes.readUInt8()]],
  5: [2, (bytes) => bytes.readInt16LE()],
  6: [2, (bytes) => bytes.readUInt16LE()],
  7: [4, (bytes) => bytes.readInt32LE()],
  8: [4, (bytes) => bytes.readUInt32LE()],
  9: [8, (bytes) => bytes.readBigInt64LE()],
  10: [8, (bytes) => bytes.readBigUInt64LE()],
  11: [8, (bytes) => printedDouble(bytes.readDoubleLE())],
};

/** The column types that JSON stores as opaque values, but prints in their own way. */
const DECIMAL = 246;
const TIMES: Readonly<Record<number, 'date' | 'time' | 'datetime'>> = {
  7: 'datetime',
  10: 'date',
  11: 'time',
  12: 'datetime',
};

const damaged = (): Error => new Error('a JSON value is damaged');

/**
 * Returns the text of a binary JSON value. An empty value is `null`, as it is for MySQL, which stores one
 * when a non-strict INSERT omits a NOT NULL column.
 */
export const jsonText = (bytes: Buffer): string =>
  bytes.length === 0 ? 'null' : new Document(bytes).value(bytes.readUInt8(0), 1, 0);

class Document {
  readonly #bytes: Buffer;
  /**
   * How many more bytes may be read. A valid document needs each byte only once. Without this limit, the
   * overlapping offsets of a damaged one could make the text grow enormously.
   */
  #unread: number;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
    this.#unread = bytes.length;
  }

  value(type: number, at: number, depth: number): string {
    if (type <= TYPE.largeArray) return this.#container(type, at, depth + 1);
    if (type === STRING) return quoted(this.#withLength(at));
    if (type === OPAQUE) return opaqueText(this.#take(at, 1).readUInt8(), this.#withLength(at + 1));
    return scalarText(type, this.#take(at, SCALARS[type]?.[0] ?? 0));
  }

  #container(type: number, start: number, depth: number): string {
    if (depth > MAX_DEPTH) throw damaged();
    const width = type === TYPE.smallObject || type === TYPE.smallArray ? 2 : 4;
    const isObject = type <= TYPE.largeObject;
    const count = this.#take(start, 2 * width).readUIntLE(0, width);
    const keys = this.#take(start + 2 * width, isObject ? count * (width + 2) : 0);
    const entries = this.#take(start + 2 * width + keys.length, count * (width + 1));
    const items = Array.from({ length: count }, (_, index) => {
      const entry = entries.subarray(index * (width + 1));
      const own = entry.readUInt8();
      // A scalar that fits into the offset field is stored inline, in that field.
      const value =
        (SCALARS[own]?.[0] ?? Number.POSITIVE_INFINITY) <= width
          ? scalarText(own, entry.subarray(1))
          : this.value(own, start + entry.readUIntLE(1, width), depth);
      if (!isObject) return value;
      const key = keys.subarray(index * (width + 2));
      return `${quoted(this.#take(start + key.readUIntLE(0, width), key.readUInt16LE(width)))}: ${value}`;
    });
    return isObject ? `{${items.join(', ')}}` : `[${items.join(', ')}]`;
  }

  /** Returns length-prefixed bytes. The length is a variable-length integer with seven bits in each byte. */
  #withLength(at: number): Buffer {
    for (let size = 0, length = 0; size < 5; size += 1) {
      const byte = this.#take(at + size, 1).readUInt8();
      length += (byte & 0x7f) * 128 ** size;
      if (byte < 0x80) return this.#take(at + size + 1, length);
    }
    throw damaged();
  }

  #take(at: number, length: number): Buffer {
    this.#unread -= length;
    if (this.#unread < 0 || at + length > this.#bytes.length) throw damaged();
    return this.#bytes.subarray(at, at + length);
  }
}

/**
 * MySQL prints a DOUBLE without an exponent if that needs at most this many digits before or zeros after the
 * point.
 */
const MAX_PLAIN_DIGITS = 15;

/** Returns a DOUBLE as MySQL prints it in JSON. Source: `my_gcvt` in strings/dtoa.cc. */
function printedDouble(value: number): string {
  const sign = doubleText(value).startsWith('-') ? '-' : '';
  const [mantissa = '', exponent] = Math.abs(value).toExponential().split('e');
  const [digits, point] = [mantissa.replace('.', ''), Number(exponent) + 1];
  if (point <= -MAX_PLAIN_DIGITS || (point > MAX_PLAIN_DIGITS && digits.length <= point))
    return `${sign}${mantissa}e${point - 1}`;
  if (point <= 0) return `${sign}0.${'0'.repeat(-point)}${digits}`;
  // A whole number gets a fraction, because MySQL would parse `1` as a JSON integer.
  return `${sign}${digits.slice(0, point).padEnd(point, '0')}.${digits.slice(point) || '0'}`;
}

function scalarText(type: number, bytes: Buffer): string {
  const value = SCALARS[type]?.[1](bytes);
  if (value === undefined) throw damaged();
  return String(value);
}

/**
 * Matches a lone UTF-16 surrogate encoded as UTF-8, which MySQL stores for an unpaired `\uD800` to `\uDFFF`.
 */
const SURROGATE = /(\xed[\xa0-\xbf][\x80-\xbf])/;

const quoted = (bytes: Buffer): string => JSON.stringify(textIn(bytes));

/**
 * Converts a JSON value as a SELECT returns it into the text that `jsonText` returns for its binary form, so
 * that a backfill and the binary log give the same text.
 */
export const printedJsonText = (bytes: Buffer): string =>
  textIn(bytes).replace(/\p{Surrogate}|\n/gu, (character) => JSON.stringify(character).slice(1, -1));

function textIn(bytes: Buffer): string {
  if (isUtf8(bytes)) return bytes.toString();
  const pieces = bytes
    .toString('latin1')
    .split(SURROGATE)
    .map((piece, at) => {
      const own = Buffer.from(piece, 'latin1');
      if (at % 2 === 1)
        return String.fromCharCode(0xd000 | ((own.readUInt8(1) & 63) << 6) | (own.readUInt8(2) & 63));
      if (!isUtf8(own)) throw new Error('a JSON value has text that is not UTF-8');
      return own.toString();
    });
  return pieces.join('');
}

function opaqueText(type: number, bytes: Buffer): string {
  if (type === DECIMAL) return decimalText(bytes.subarray(2), bytes.readUInt8(0), bytes.readUInt8(1));
  const kind = TIMES[type];
  return kind
    ? `"${packedTimeText(bytes.readBigInt64LE(), kind)}"`
    : `"base64:type${type}:${bytes.toString('base64').replace(/.{76}(?=.)/g, '$&\\n')}"`;
}

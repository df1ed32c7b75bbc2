/** Turns the values of row events into JSON. docs/reference/source-events.md has the mapping. */
import { jsonText } from './binary-json.ts';
import {
  dateText,
  datetimeText,
  decimalText,
  doubleText,
  floatText,
  timestampText,
  timeText,
} from './numbers-and-times.ts';
import { type DescribedColumn, TYPE } from './table-metadata.ts';
import { base64Json, type Charsets, type Json, textEncoder } from './text.ts';

/** Encodes one column value as JSON. A value from a row event still has its length prefix, if it has one. */
export type Encoder = (value: Buffer) => Json;

const SRID_BYTES = 4;
/** The widest BIT that is sent as a JSON number. A wider one may not fit, and is a string like a BIGINT. */
const MAX_NUMBER_BYTES = 4;

/** Throws for a type that it does not know, such as the times from before MySQL 5.6. */
export function encoderOf(column: DescribedColumn, charsets: Charsets): Encoder {
  const { type, isUnsigned } = column;
  const [first = 0, second = 0] = column.metadata;
  switch (type) {
    case TYPE.tiny:
    case TYPE.short:
    case TYPE.medium:
    case TYPE.long:
      return (value) =>
        `${isUnsigned ? value.readUIntLE(0, value.length) : value.readIntLE(0, value.length)}`;
    case TYPE.bigint:
      return (value) => `"${isUnsigned ? value.readBigUInt64LE() : value.readBigInt64LE()}"`;
    case TYPE.decimal:
      return (value) => `"${decimalText(value, first, second)}"`;
    case TYPE.float:
      return (value) => floatText(value.readFloatLE());
    case TYPE.double:
      return (value) => doubleText(value.readDoubleLE());
    case TYPE.bit:
      return bitsJson;
    case TYPE.year:
      return ([year = 0]) => `${year && year + 1900}`;
    case TYPE.date:
      return (value) => `"${dateText(value)}"`;
    case TYPE.datetime:
      return (value) => `"${datetimeText(value, first)}"`;
    case TYPE.timestamp:
      return (value) => `"${timestampText(value, first)}"`;
    case TYPE.time:
      return (value) => `"${timeText(value, first)}"`;
    case TYPE.json:
      return (value) => JSON.stringify(jsonText(value.subarray(first)));
    case TYPE.geometry:
      return (value) => geometryJson(value.subarray(first));
    case TYPE.vector:
      return (value) => vectorJson(value.subarray(first));
    default:
      return stringEncoder(column, charsets);
  }
}

const bitsIn = (bigEndian: Uint8Array): bigint => BigInt(`0x0${Buffer.from(bigEndian).toString('hex')}`);

export const bitsJson = (value: Buffer): string =>
  value.length > MAX_NUMBER_BYTES ? `"${bitsIn(value)}"` : `${bitsIn(value)}`;

export const geometryJson = (value: Buffer): string =>
  `{"srid":${value.readUInt32LE()},"wkb":${base64Json(value.subarray(SRID_BYTES))}}`;

export const vectorJson = (floats: Buffer): string =>
  `[${Array.from({ length: floats.length / 4 }, (_, at) => floatText(floats.readFloatLE(4 * at)))}]`;

function stringEncoder({ type, metadata, collation, labels }: DescribedColumn, charsets: Charsets): Encoder {
  const [first = 0, second = 0] = metadata;
  const charset = charsets.names.get(collation ?? 0);
  if (!charset) throw new Error(`the type ${type} or the collation ${collation} is unknown`);
  const encode = textEncoder(charset, charsets);
  const labelAt = (at: number): Buffer => {
    const label = labels[at];
    if (!label) throw new Error('an ENUM or SET has no such member');
    return label;
  };
  switch (type) {
    case TYPE.enum:
      return (value) => {
        const number = value.readUIntLE(0, value.length);
        return number === 0 ? '""' : encode(labelAt(number - 1));
      };
    case TYPE.set: {
      const comma = Buffer.from(WIDE_COMMAS[charset] ?? ',');
      return (value) => {
        const members = [...bitsIn(value.toReversed()).toString(2)].reverse();
        const pieces = members.flatMap((bit, at) => (bit === '1' ? [comma, labelAt(at)] : []));
        return encode(Buffer.concat(pieces.slice(1)));
      };
    }
    case TYPE.varchar:
      return (value) => encode(value.subarray(second > 0 ? 2 : 1));
    case TYPE.char: {
      const lengthBytes = first === TYPE.char ? 1 : 2;
      // The log leaves out the zeros with which a BINARY is padded. `Buffer.concat` adds them again.
      return charset === 'binary'
        ? (value) => encode(Buffer.concat([value.subarray(lengthBytes)], second))
        : (value) => encode(value.subarray(lengthBytes));
    }
    default:
      return (value) => encode(value.subarray(first));
  }
}

const WIDE_COMMAS: Readonly<Record<string, string>> = {
  ucs2: '\0,',
  utf16: '\0,',
  utf16le: ',\0',
  utf32: '\0\0\0,',
};

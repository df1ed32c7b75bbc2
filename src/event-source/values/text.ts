/** Encodes the value of a text column as JSON, whatever the column's character set is. */
import { isAscii, isUtf8 } from 'node:buffer';

/** A value as JSON text. It is a promise only if the server has to convert the value. */
export type Json = string | Promise<string>;

/** What the decoding of text needs from the server. */
export interface Charsets {
  /** The names of the character sets, by the IDs of their collations. */
  readonly names: ReadonlyMap<number, string>;
  /**
   * Has the server convert text to UTF-8, because no library has exactly MySQL's character mappings. Resolves
   * with undefined if the bytes are not valid in `charset`.
   */
  convert(bytes: Buffer, charset: string): Promise<string | undefined>;
}

export const base64Json = (bytes: Buffer): string => `"${bytes.toString('base64')}"`;

const wellFormed = (text: string): string | undefined => (text.isWellFormed() ? text : undefined);
const utf8 = (bytes: Buffer): string | undefined => (isUtf8(bytes) ? bytes.toString() : undefined);
const utf16 = (bytes: Buffer): string | undefined =>
  wellFormed(Buffer.from(bytes).swap16().toString('utf16le'));

function utf32(bytes: Buffer): string | undefined {
  let text = '';
  for (let at = 0; at < bytes.length; at += 4) {
    const point = bytes.readUInt32BE(at);
    if (point > 0x10ffff || point >> 11 === 0xd800 >> 11) return undefined;
    text += String.fromCodePoint(point);
  }
  return text;
}

/** The decoders of the Unicode character sets. Each returns undefined for bytes that are not valid. */
const UNICODE: Readonly<Record<string, (bytes: Buffer) => string | undefined>> = {
  utf8mb4: utf8,
  utf8mb3: utf8,
  utf8,
  utf16,
  ucs2: utf16,
  utf16le: (bytes) => wellFormed(bytes.toString('utf16le')),
  utf32,
};

/** The only character set outside `UNICODE` in which some bytes below 128 are not the ASCII characters. */
const NOT_ASCII = 'swe7';

/**
 * The only character set outside `UNICODE` that covers all of Unicode. In its text, U+FFFD can be a real
 * character, and does not show that a conversion has failed.
 */
const ALL_OF_UNICODE = 'gb18030';

const questionMarksIn = (text: string): number => text.split('?').length;

/**
 * Returns the function that encodes a column's text as JSON. Text that cannot be converted to Unicode without
 * loss becomes an object with its character set and its bytes in base64.
 */
export function textEncoder(charset: string, charsets: Charsets): (bytes: Buffer) => Json {
  if (charset === 'binary') return base64Json;
  const json = (text: string | undefined, bytes: Buffer): string =>
    text === undefined ? `{"charset":"${charset}","base64":${base64Json(bytes)}}` : JSON.stringify(text);
  const decode = UNICODE[charset];
  if (decode) return (bytes) => json(decode(bytes), bytes);
  return (bytes) => {
    if (charset !== NOT_ASCII && isAscii(bytes)) return JSON.stringify(bytes.toString('latin1'));
    return charsets.convert(bytes, charset).then((text) => {
      // MySQL puts a question mark or U+FFFD in place of a character that Unicode lacks.
      const isExact =
        text !== undefined &&
        questionMarksIn(text) === questionMarksIn(bytes.toString('latin1')) &&
        (charset === ALL_OF_UNICODE || !text.includes('\ufffd'));
      return json(isExact ? text : undefined, bytes);
    });
  };
}

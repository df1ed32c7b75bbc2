/**
 * Reads a logged statement in its client's character set. Only names are decoded. A decoder could take a
 * quote after a binary value for part of a character, and the text of later values would then look like SQL.
 */
import { isUtf8 } from 'node:buffer';
import type { RawStatement } from './query-event.ts';

/** The collation IDs of the client character sets other than UTF-8, by their labels for TextDecoder. */
const COLLATIONS: Readonly<Record<string, readonly number[]>> = {
  big5: [1, 84],
  'euc-jp': [12, 91, 97, 98],
  'euc-kr': [19, 85],
  gb18030: [24, 86, 28, 87, 248, 249, 250],
  ibm866: [36, 68],
  'iso-8859-2': [2, 9, 21, 27, 77],
  'iso-8859-7': [25, 70],
  'iso-8859-8': [16, 71],
  'iso-8859-9': [30, 78],
  'iso-8859-13': [20, 41, 42, 79],
  'koi8-r': [7, 74],
  'koi8-u': [22, 75],
  macintosh: [39, 53],
  sjis: [13, 88, 95, 96],
  'tis-620': [18, 89],
  'windows-1250': [26, 34, 44, 66, 99],
  'windows-1251': [14, 23, 50, 51, 52],
  'windows-1252': [5, 8, 15, 31, 47, 48, 49, 94],
  'windows-1256': [57, 67],
  'windows-1257': [29, 58, 59],
  // TextDecoder lacks armscii8, cp850, cp852, dec8, geostd8, hp8, keybcs2, macce and swe7.
  unsupported: [32, 64, 4, 80, 40, 81, 3, 69, 92, 93, 6, 72, 37, 73, 38, 43, 10, 82],
};

/** Patterns for the two-byte characters of the sets in which a second byte can be a backslash or backtick. */
const PAIRS: Readonly<Record<string, string>> = {
  big5: '[\xa1-\xf9][\x40-\x7e\xa1-\xfe]',
  gb18030: '[\x81-\xfe][\x40-\x7e\x80-\xfe]',
  sjis: '[\x81-\x9f\xe0-\xfc][\x40-\x7e\x80-\xfc]',
};
const GB2312: readonly number[] = [24, 86];

const ENCODINGS: ReadonlyMap<number, string> = new Map(
  Object.entries(COLLATIONS).flatMap(([label, ids]) => ids.map((id) => [id, label] as const)),
);

/** Patterns for the beginnings of the statements that the server composes itself for the log. */
const NAME = '(?:`(?:[^`]|``)*`|"(?:[^"]|"")*")';
const DEFINER = `^CREATE DEFINER=${NAME}@${NAME}`;
const REWRITTEN = new RegExp(
  `^(CREATE|ALTER) (OR REPLACE )?ALGORITHM=|${DEFINER} (PROCEDURE|FUNCTION) |^LOAD `,
);
const SHOW_CREATE_TABLE = /^CREATE TABLE [^\n]* \(\n {2}[`"]/;

/**
 * Corrects the character set of a statement that the server has composed. Its names are in UTF-8, although
 * its event names the client's set. The server does that for views, routines and LOAD DATA, and for some
 * tables, such as those of CREATE TABLE … SELECT. A dump defines tables in the same form, but in its own set.
 */
export function withActualCharset(statement: RawStatement): RawStatement {
  if (!ENCODINGS.has(statement.collation)) return statement;
  const start = statement.bytes.toString('latin1', 0, 1024);
  const isComposed = REWRITTEN.test(start) || (SHOW_CREATE_TABLE.test(start) && isUtf8(statement.bytes));
  return isComposed ? { ...statement, collation: 0 } : statement;
}

/**
 * Returns the statement for the lexer, with one character for each byte. The second byte of a pair is raised
 * by 256, so that the lexer takes it for a letter. Encoding the text as latin1 drops that offset again.
 */
export function lexableText({ bytes, collation, backslashEscapes }: RawStatement): string {
  const text = bytes.toString('latin1');
  const pair = PAIRS[ENCODINGS.get(collation) ?? ''];
  if (!pair || GB2312.includes(collation)) return text;
  // The server adds a definer in UTF-8. A backslash escapes a single byte, even one that could begin a pair.
  const unpaired = backslashEscapes ? String.raw`${DEFINER}|\\[^]` : DEFINER;
  return text.replace(new RegExp(`${unpaired}|(${pair})`, 'g'), (all, two?: string) =>
    two ? two.charAt(0) + String.fromCharCode(two.charCodeAt(1) + 256) : all,
  );
}

/** Decodes a name that is part of a `lexableText`. Returns undefined if it cannot be decoded. */
export function decodeName(name: string, collation: number): string | undefined {
  if (!/[\x80-\uffff]/.test(name)) return name;
  try {
    const decoder = new TextDecoder(ENCODINGS.get(collation) ?? 'utf-8', { fatal: true, ignoreBOM: true });
    return decoder.decode(Buffer.from(name, 'latin1'));
  } catch {
    return undefined;
  }
}

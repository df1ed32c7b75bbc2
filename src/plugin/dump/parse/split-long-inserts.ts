/**
 * Splits and measures the rows of a long INSERT. It scans the text directly, because computing
 * `MaskedSql.mask` would take many times the statement's size in memory.
 */

import { isQuote } from '../../../mysql/sql/lexer.ts';
import { type MaskedSql, pattern } from './search-outside-quotes.ts';

/** Matches an INSERT up to its first row, and captures the column list. */
export const ROWS_HEAD: RegExp = pattern`^[^(]*?(?:\(([^)]*)\)\s*)?\bVALUES\s*(?=\()`;
const MAX_HEAD_BYTES = 100_000;
/**
 * The minimum length of a literal that counts towards a row's estimated size. A shorter string may be a date,
 * a number or an ENUM value, which take less space when stored.
 */
const LONG_VALUE_BYTES = 1_024;

interface Row {
  /** The offset just after the row's closing parenthesis. */
  readonly end: number;
  /** The total stored size of the row's long string literals. */
  readonly bytes: number;
}

function unescapedBytes(content: string, quote: string): number {
  let bytes = 0;
  for (let at = 0; at < content.length; bytes += 1)
    at += content[at] === '\\' || content[at] === quote ? 2 : 1;
  return bytes;
}

/**
 * Estimates the stored size of a literal, counting a short one as 0. `opening` is its opening quote with any
 * `x` or `b` prefix, or the whole literal if it begins with `0x`.
 */
function storedBytes(opening: string, literal: string): number {
  if (literal.length < LONG_VALUE_BYTES) return 0;
  if (isQuote(opening)) return unescapedBytes(literal.slice(1, -1), opening);
  return literal.length / (/^b/i.test(opening) ? 8 : 2);
}

const TOKEN = /[()"`]|(?:\b[xb])?'|\b0x[\da-f]+/gi;
const SEPARATOR = /\s*(?:,\s*(?=\()|$)/y;

/** Parses the row that begins at `from`. Returns undefined if it contains a function call or a subquery. */
function rowAt(sql: MaskedSql, from: number): Row | undefined {
  let bytes = 0;
  TOKEN.lastIndex = from + 1;
  for (let found = TOKEN.exec(sql.text); found && found[0] !== '('; found = TOKEN.exec(sql.text)) {
    if (found[0] === ')') return { end: TOKEN.lastIndex, bytes };
    if (isQuote(found[0].slice(-1))) TOKEN.lastIndex = sql.endOfQuoted(TOKEN.lastIndex - 1);
    bytes += storedBytes(found[0], sql.text.slice(found.index, TOKEN.lastIndex));
  }
  return undefined;
}

/**
 * Calls `visit` for each row of an INSERT, and returns the text before the first row. Returns undefined if
 * the statement has anything but plain values; the caller must then discard the rows visited so far.
 */
function visitRows(sql: MaskedSql, visit: (from: number, row: Row) => void): string | undefined {
  const [head] = sql.with(sql.text.slice(0, MAX_HEAD_BYTES)).match(ROWS_HEAD);
  if (!head || !sql.isPlainFrom(head.length)) return undefined;
  for (let at = head.length; at < sql.text.length; at = SEPARATOR.lastIndex) {
    const row = rowAt(sql, at);
    if (!row) return undefined;
    visit(at, row);
    SEPARATOR.lastIndex = row.end;
    if (!SEPARATOR.test(sql.text)) return undefined;
  }
  return head;
}

/**
 * Splits an INSERT into several, each with at most `maxBytes` of rows or a single row. A statement with
 * anything but plain values stays whole.
 */
export function splitLongInsert(sql: MaskedSql, maxBytes: number): readonly string[] {
  if (sql.text.length <= maxBytes) return [sql.text];
  const batches: { readonly from: number; end: number }[] = [];
  const head = visitRows(sql, (from, { end }) => {
    const last = batches.at(-1);
    if (last && end - last.from <= maxBytes) last.end = end;
    else batches.push({ from, end });
  });
  return head && batches.length > 1
    ? batches.map(({ from, end }) => head + sql.text.slice(from, end))
    : [sql.text];
}

/**
 * Returns a low estimate of the bytes that an INSERT stores, counting only long strings. Returns 0 if the
 * statement has anything but plain values.
 */
export function longValueBytes(sql: MaskedSql): number {
  let sum = 0;
  const head = visitRows(sql, (_, { bytes }) => {
    sum += bytes;
  });
  return head ? sum : 0;
}

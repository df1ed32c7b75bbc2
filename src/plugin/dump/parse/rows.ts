/** The rows of a long INSERT, read without a mask, which would take many times its memory. */

import { isQuote } from '../../../mysql/sql/lexer.ts';
import { pattern, type Sql } from './sql.ts';

/** An INSERT up to its first row. The group is the list of columns. */
export const ROWS_HEAD: RegExp = pattern`^[^(]*?(?:\(([^)]*)\)\s*)?\bVALUES\s*(?=\()`;
const LONGEST_HEAD_BYTES = 100_000;
/** A shorter string may be a date, a number or a member of an ENUM, which are stored in less. */
const LONG_VALUE_BYTES = 1_024;

interface Row {
  /** After its closing parenthesis. */
  readonly end: number;
  /** Of its long strings. */
  readonly bytes: number;
}

function unescapedBytes(content: string, quote: string): number {
  let bytes = 0;
  for (let at = 0; at < content.length; bytes += 1)
    at += content[at] === '\\' || content[at] === quote ? 2 : 1;
  return bytes;
}

/** `opening`: a quote with its prefix, or a whole `0x` literal. */
function storedBytes(opening: string, literal: string): number {
  if (literal.length < LONG_VALUE_BYTES) return 0;
  if (isQuote(opening)) return unescapedBytes(literal.slice(1, -1), opening);
  return literal.length / (/^b/i.test(opening) ? 8 : 2);
}

const TOKEN = /[()"`]|(?:\b[xb])?'|\b0x[\da-f]+/gi;
const SEPARATOR = /\s*(?:,\s*(?=\()|$)/y;

/** Undefined: it has a function or a subquery. */
function rowAt(sql: Sql, from: number): Row | undefined {
  let bytes = 0;
  TOKEN.lastIndex = from + 1;
  for (let found = TOKEN.exec(sql.text); found && found[0] !== '('; found = TOKEN.exec(sql.text)) {
    if (found[0] === ')') return { end: TOKEN.lastIndex, bytes };
    if (isQuote(found[0].slice(-1))) TOKEN.lastIndex = sql.endOfQuoted(TOKEN.lastIndex - 1);
    bytes += storedBytes(found[0], sql.text.slice(found.index, TOKEN.lastIndex));
  }
  return undefined;
}

/** Returns what precedes the rows. Undefined: the statement has more than plain values, and the visits are void. */
function visitRows(sql: Sql, visit: (from: number, row: Row) => void): string | undefined {
  const [head] = sql.with(sql.text.slice(0, LONGEST_HEAD_BYTES)).match(ROWS_HEAD);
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

/** Statements with the same rows, each with one row or at most `mostBytes` of them. Only plain values are split. */
export function inBatches(sql: Sql, mostBytes: number): readonly string[] {
  if (sql.text.length <= mostBytes) return [sql.text];
  const batches: { readonly from: number; end: number }[] = [];
  const head = visitRows(sql, (from, { end }) => {
    const last = batches.at(-1);
    if (last && end - last.from <= mostBytes) last.end = end;
    else batches.push({ from, end });
  });
  return head && batches.length > 1
    ? batches.map(({ from, end }) => head + sql.text.slice(from, end))
    : [sql.text];
}

/** A low estimate of what an INSERT stores: its long strings. 0 if that depends on more than plain values. */
export function longValueBytes(sql: Sql): number {
  let sum = 0;
  const head = visitRows(sql, (_, { bytes }) => {
    sum += bytes;
  });
  return head ? sum : 0;
}

/**
 * Finds the rows and values of an INSERT or REPLACE. It scans the text directly, because computing
 * `MaskedSql.mask` would take many times the statement's size in memory.
 */

import { isQuote, LINE_COMMENT, PLAIN_COMMENT, unquoted } from '../../../mysql/sql/lexer.ts';
import { IDENTIFIER, type MaskedSql, pattern } from './search-outside-quotes.ts';

export interface InsertHead {
  /** The statement's text before its first row. */
  readonly text: string;
  /** The listed columns in lower case, or undefined if the statement has no list. */
  readonly columns: readonly string[] | undefined;
}

export interface Row {
  /** The offset of the row's opening parenthesis. */
  readonly from: number;
  /** The offset just after the row's closing parenthesis. */
  readonly end: number;
  /** The SQL text of each value. */
  readonly values: readonly string[];
  /** True if the values are the same in whichever statement the row is sent, apart from the current time. */
  readonly isConstant: boolean;
  /** True if a value uses the current time, which is the time at which its statement began. */
  readonly readsClock: boolean;
}

const HEAD = pattern`^\s*(?:INSERT|REPLACE)(?: (?:LOW_PRIORITY|HIGH_PRIORITY|DELAYED|IGNORE|INTO)\b)*\s*(?!INTO\b)(?:${IDENTIFIER}\s*\.\s*)?${IDENTIFIER}\s*(?:PARTITION\s*\([^)]*\)\s*)?(?:\(([^)]*)\)\s*)?\bVALUES?\s*(?=\()`;
const COLUMN = pattern`${IDENTIFIER}(?=\s*(?:,|$))`;
const MAX_HEAD_BYTES = 100_000;

/** Parses an INSERT up to its first row. Returns undefined for other forms, such as INSERT … SELECT. */
export function headOf(sql: MaskedSql): InsertHead | undefined {
  const start = sql.text.slice(0, MAX_HEAD_BYTES);
  // The first VALUES is nearly always the keyword, so that no row has to be masked.
  for (const candidate of [/^.*?VALUES?\s*\(/is.exec(start)?.[0] ?? '', start]) {
    const [text, listed] = sql.with(candidate).match(HEAD);
    if (!text) continue;
    const names = listed ? sql.with(listed).matches(COLUMN) : undefined;
    return { text, columns: names?.map(([name = '']) => unquoted(name).toLowerCase()) };
  }
  return undefined;
}

const COMMENT = String.raw`${LINE_COMMENT}[^\n]*(?:\n|$)|${PLAIN_COMMENT}(?:[^*]|\*(?!/))*(?:\*/|$)`;
const SEPARATOR = new RegExp(String.raw`(?:\s|${COMMENT})*,(?:\s|${COMMENT})*(?=\()`, 'y');
/** A pattern for the expressions without parentheses whose value depends on their statement. */
const VARYING = String.raw`@@(?:\w+\.)?(?:last_insert_id|identity)|\b(?:SELECT|TABLE)\b`;
const CLOCK = String.raw`\b(?:(?:CURRENT_|UTC_|LOCAL)(?:DATE|TIMESTAMP|TIME)(?:\(\d?\))?|NOW\(\d?\))|@@timestamp`;
const TOKEN = new RegExp(String.raw`[(),;'"\x60]|${COMMENT}|(/\*|${VARYING})|(${CLOCK})`, 'gi');
/**
 * Matches the text before a parenthesis that only groups, or that calls one of the functions in which export
 * tools wrap a literal.
 */
const CONVERSION =
  /[(,]\s*(?:(?:ST_)?Geom(?:etry)?From(?:Text|WKB)|POINT|UNHEX|FROM_BASE64|UUID_TO_BIN|STR_TO_DATE|CAST|CONVERT)?$/i;

/** Returns the next match of TOKEN outside quotes, or undefined at the end of the statement. */
function nextToken(sql: MaskedSql, from: number): RegExpExecArray | undefined {
  TOKEN.lastIndex = from;
  for (let found = TOKEN.exec(sql.text); found; found = TOKEN.exec(sql.text)) {
    if (!isQuote(found[0])) return found[0] === ';' ? undefined : found;
    TOKEN.lastIndex = sql.endOfQuoted(found.index);
  }
  return undefined;
}

/** Parses the row that begins at `from`. Returns undefined if the statement ends inside it. */
function rowAt(sql: MaskedSql, from: number): Row | undefined {
  const values: string[] = [];
  let isConstant = true;
  let readsClock = false;
  let depth = 1;
  let start = from + 1;
  for (let found = nextToken(sql, start); found; found = nextToken(sql, found.index + found[0].length)) {
    const { 0: token, 1: varying, 2: clock, index } = found;
    isConstant &&= !varying;
    readsClock ||= clock !== undefined;
    if (token === '(') {
      isConstant &&= CONVERSION.test(sql.text.slice(Math.max(from, index - 64), index));
      depth += 1;
    } else if (depth === 1 && (token === ',' || token === ')')) {
      values.push(sql.text.slice(start, index).trim());
      start = index + 1;
    }
    if (token === ')' && --depth === 0) return { from, end: start, values, isConstant, readsClock };
  }
  return undefined;
}

/** Yields the complete rows of an INSERT. The caller must examine the text after the last one. */
export function* rowsOf(sql: MaskedSql, head: InsertHead): Generator<Row, undefined> {
  for (let row = rowAt(sql, head.text.length); row; row = rowAt(sql, SEPARATOR.lastIndex)) {
    yield row;
    SEPARATOR.lastIndex = row.end;
    if (!SEPARATOR.test(sql.text)) return;
  }
}

const UPSERT = pattern`^\s*(?:AS ${IDENTIFIER}\s*(?:\([^)]*\)\s*)?)?ON DUPLICATE KEY UPDATE\b`;
const UNREPEATABLE = pattern`;|${VARYING}|${CLOCK}|(?<!\b(?:VALUES|IF|IFNULL|COALESCE|GREATEST|LEAST)\s*)\(`;

/**
 * True if `tail`, the text after an INSERT's rows, has the same effect when each part of the rows gets a
 * copy: it is blank, or an ON DUPLICATE KEY UPDATE that depends only on the row.
 */
export function isRepeatable(tail: MaskedSql): boolean {
  if (!tail.text || !tail.is(/\S/)) return true;
  const [keywords] = tail.match(UPSERT);
  return keywords !== undefined && !tail.slice(keywords.length).is(UNREPEATABLE);
}

/**
 * Takes statements of about `bytes` each from the start of an INSERT that is still being read. `rest` is the
 * INSERT without their rows.
 */
export function takeLeadingRows(sql: MaskedSql, bytes: number): { parts: string[]; rest: string } {
  const head = headOf(sql);
  if (!head) return { parts: [], rest: sql.text };
  const parts: string[] = [];
  let from = head.text.length;
  let end = from;
  for (const row of rowsOf(sql, head)) {
    if (end > from && row.end - from > bytes) {
      parts.push(head.text + sql.text.slice(from, end));
      from = row.from;
    }
    end = row.end;
  }
  return { parts, rest: head.text + sql.text.slice(from) };
}

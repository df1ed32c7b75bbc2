/**
 * Splits a dump into statements as the mysql client does. Only one statement is in memory at a time, as a
 * binary (latin1) string. A very long INSERT is read in parts.
 */

import { endOfQuoted, isQuote, LINE_COMMENT, PLAIN_COMMENT } from '../../../mysql/sql/lexer.ts';
import { CommandError } from '../../client/kubectl.ts';
import { takeLeadingRows } from './insert-rows.ts';
import { MaskedSql } from './search-outside-quotes.ts';

export interface StatementOrComment {
  /** `comment` is a comment between statements. A comment inside a statement stays part of its text. */
  readonly kind: 'statement' | 'comment';
  /** The text of the statement or comment, without the delimiter. */
  readonly text: string;
  /** The line of the dump on which the text begins, counted from 1. */
  readonly line: number;
  /**
   * Set if the text is an INSERT with only some rows of the dump's statement. Only the last part has the
   * clauses that follow the rows.
   */
  readonly part?: 'first' | 'middle' | 'last' | undefined;
}

export class DumpLineError extends CommandError {
  readonly why: string;

  constructor(line: number, why: string) {
    super(`line ${line}: ${why}`);
    this.why = why;
  }
}

export const errorAtLine = (line: number, why: string): CommandError => new DumpLineError(line, why);

export const MAX_STATEMENT_BYTES: number = 256 * 2 ** 20;
/** The most text to hold. The margin gives an INSERT above MAX_STATEMENT_BYTES time to be read in parts. */
const MAX_PENDING_BYTES = MAX_STATEMENT_BYTES * 1.25;
/** The size of the parts in which a long INSERT is read. */
export const PART_BYTES = 1e6;
const OPENS_COMMENT = new RegExp(`^${PLAIN_COMMENT}`);
/** Matches mysqldump's warnings, which `2>&1` or `docker exec -t` mixes into a dump. */
export const TOOL_WARNING =
  /^(mysqldump: (\[Warning\]|Deprecated program)|Warning: (Using a password|A partial dump))/;
const NOT_BLANK = /[^ \t-\r]/g;

const tokensFor = (delimiter: string): RegExp =>
  new RegExp(`(${delimiter.replace(/\W/g, '\\$&')})|['"\`]|${LINE_COMMENT}|${PLAIN_COMMENT}`, 'g');

function find(pattern: RegExp, text: string, from: number): RegExpExecArray | null {
  pattern.lastIndex = from;
  return pattern.exec(text);
}

export class Splitter {
  /**
   * True if a backslash escapes in strings, and false under NO_BACKSLASH_ESCAPES. The caller may change it
   * between statements.
   */
  backslashEscapes = true;
  line = 0;
  #tokens = tokensFor(';');
  #partialLine = '';
  #piece: { kind: StatementOrComment['kind']; text: string; line: number; part?: 'last' } | undefined;
  /** The token that opened the current quoted string or block comment, or undefined outside one. */
  #opener: string | undefined;
  /** Where scanning has stopped in the current line. Only a very long line is scanned before its end. */
  #position: 'start' | 'text' | 'line comment' = 'start';
  readonly #longestInsert: number;
  /** The length in bytes at which the next attempt is made to split the unfinished statement into parts. */
  #nextCut: number;

  /** An INSERT of more than `longestInsert` bytes may be yielded in parts. */
  constructor(longestInsert = Infinity) {
    this.#longestInsert = longestInsert;
    this.#nextCut = longestInsert;
  }

  get #pendingBytes(): number {
    return this.#partialLine.length + (this.#piece?.text.length ?? 0);
  }

  *push(chunk: Buffer): Generator<StatementOrComment> {
    for (let from = 0; from < chunk.length;) {
      if (this.#pendingBytes > this.#nextCut) yield* this.#cut();
      const end = chunk.indexOf(0x0a, from) + 1;
      this.#partialLine += chunk.toString('latin1', from, end || chunk.length);
      if (this.#pendingBytes > MAX_PENDING_BYTES)
        throw errorAtLine(
          this.#piece?.line ?? this.line + 1,
          'this statement is longer than 256 MiB, or a quote is not closed',
        );
      if (end === 0) return;
      yield* this.#scanLine();
      from = end;
    }
  }

  *end(): Generator<StatementOrComment> {
    if (this.#partialLine) yield* this.#scanLine();
    if (this.#piece)
      throw errorAtLine(
        this.#piece.line,
        `the file ends inside this ${this.#piece.kind}: it is truncated, or a closing quote or semicolon is missing`,
      );
  }

  /** Yields the rows that have been read so far of a long INSERT, and frees their text. */
  *#cut(): Generator<StatementOrComment> {
    // Scanning can resume after a comma, because no token continues past one, unless the delimiter has it.
    const end = this.#tokens.source.includes(',') ? 0 : this.#partialLine.lastIndexOf(',') + 1;
    if (end > 0) yield* this.#scanTo(end);
    const piece = this.#piece;
    if (piece?.kind === 'statement' && (piece.part || piece.text.length > this.#longestInsert)) {
      const { parts, rest } = takeLeadingRows(
        new MaskedSql(piece.text, this.backslashEscapes),
        this.#partBytes,
      );
      piece.text = rest;
      for (let text = parts.shift(); text; text = parts.shift()) {
        yield { ...piece, text, part: piece.part ? 'middle' : 'first' };
        piece.part = 'last';
      }
    }
    // The step grows with the text, so that a statement that cannot be cut is scanned only a few times.
    const next = this.#pendingBytes * 1.2 + 2 * this.#partBytes;
    this.#nextCut = piece?.part || this.#pendingBytes > this.#longestInsert ? next : this.#longestInsert;
  }

  get #partBytes(): number {
    return Math.min(PART_BYTES, this.#longestInsert);
  }

  *#scanLine(): Generator<StatementOrComment> {
    yield* this.#scanTo(this.#partialLine.length);
    this.#position = 'start';
  }

  *#scanTo(end: number): Generator<StatementOrComment> {
    const text = this.#partialLine.slice(0, end);
    this.#partialLine = this.#partialLine.slice(end);
    if (this.#position === 'start') {
      this.line += 1;
      this.#position = 'text';
    }
    if (this.#position === 'text') yield* this.#scan(text);
    else if (this.#piece) this.#piece.text += text;
    else this.#refuseLoneCr(text);
  }

  #refuseLoneCr(comment: string): void {
    if (/\r[^\r\n]/.test(comment))
      throw errorAtLine(
        this.line,
        'lines end with CR alone, so this comment would hide statements: convert them to LF',
      );
  }

  *#scan(text: string): Generator<StatementOrComment> {
    const { line } = this;
    let start = 0;
    for (let at = 0; at < text.length;) {
      if (!this.#piece) {
        start = at = find(NOT_BLANK, text, at)?.index ?? text.length;
        const rest = text.slice(at);
        if (rest.startsWith('\xef\xbb\xbf')) {
          at += 3;
          continue;
        }
        if (!rest || this.#setsDelimiter(rest)) return;
        if (/^(--|#)/.test(rest) || TOOL_WARNING.test(rest)) {
          this.#refuseLoneCr(rest);
          this.#position = 'line comment';
          return yield { kind: 'comment', text: rest, line };
        }
        this.#piece = { kind: OPENS_COMMENT.test(rest) ? 'comment' : 'statement', text: '', line };
      }
      if (this.#opener) {
        at = this.#endOf(this.#opener, text, at);
        if (at < 0) break;
        this.#opener = undefined;
        if (this.#piece.kind === 'comment') yield* this.#finish(text.slice(start, at));
        continue;
      }
      const match = find(this.#tokens, text, at);
      if (!match) break;
      const token = match[0];
      at = match.index + token.length;
      if (match[1]) yield* this.#finish(text.slice(start, match.index));
      else if (token === '#' || token === '--') {
        this.#position = 'line comment';
        break;
      } else this.#opener = token;
    }
    if (this.#piece) this.#piece.text += text.slice(start);
  }

  /**
   * Returns the offset after the end of the open quote or comment, or -1 if it continues on the next line.
   */
  #endOf(opener: string, text: string, from: number): number {
    if (isQuote(opener)) return endOfQuoted(text, from, opener, this.backslashEscapes);
    const closer = text.indexOf('*/', from);
    return closer < 0 ? -1 : closer + 2;
  }

  #setsDelimiter(text: string): boolean {
    const delimiter = /^delimiter[ \t]+(['"`]?)([^\s\\]+)\1/i.exec(text)?.[2];
    if (delimiter) this.#tokens = tokensFor(delimiter);
    return delimiter !== undefined;
  }

  *#finish(tail: string): Generator<StatementOrComment> {
    const piece = this.#piece;
    this.#piece = undefined;
    this.#nextCut = this.#longestInsert;
    if (piece && (piece.text || tail)) yield { ...piece, text: piece.text + tail };
  }
}

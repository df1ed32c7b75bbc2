/**
 * Splits a query into tokens as the server does (sql/sql_lex.cc). The text has one character for each byte,
 * and may arrive in chunks that end anywhere. Memory use does not grow with its length.
 */
import { endOfQuoted, isEscaped, isQuote } from '../../mysql/sql/lexer.ts';

/** The properties of a session that decide how the server splits its SQL. */
export interface Dialect {
  readonly backslashEscapes: boolean;
  readonly ansiQuotes: boolean;
  readonly characterSet: string;
  /** The server's version as a version comment writes it, such as 80402. */
  readonly version: number;
}

/** Returns the rules for quotes under a value of sql_mode, in upper case. ANSI includes ANSI_QUOTES. */
export const quotingIn = (sqlMode: string): Pick<Dialect, 'backslashEscapes' | 'ansiQuotes'> => ({
  backslashEscapes: !sqlMode.includes('NO_BACKSLASH_ESCAPES'),
  ansiQuotes: sqlMode.includes('ANSI'),
});

export interface TokenListener {
  /**
   * Receives a word in lower case, a punctuation character, `'` and the content of a string, or a backtick
   * and a quoted name in lower case. `at` is the offset of the token's last character in the current chunk,
   * and is negative if that was in an earlier one.
   */
  token(token: string, at: number): void;
  /** If true, the literals between two commas may be left out, which makes a bulk INSERT fast to read. */
  readonly skipsLiterals: boolean;
}

/** A token that spans chunks is cut to this length. */
const MAX_TOKEN_LENGTH = 32 * 1024;
const IS_WORD = Uint8Array.from({ length: 256 }, (_, code) =>
  Number(code > 127 || /[\w$]/.test(String.fromCharCode(code))),
);
const LITERAL_PART = String.raw`[\d\s,.]|-\d|NULL|'[^'\\]*'`;
/** Matches literals and whole rows of them. Parentheses come in pairs, because the listener counts them. */
const LITERALS = new RegExp(String.raw`(?:${LITERAL_PART}|\((?:${LITERAL_PART})*\))*,`, 'y');
/** Two dashes begin a comment only before a space, a control character or the end of the text. */
const COMMENT = /#|--(?![!-~\x80-\xff])|\/\*(?:!(\d{6}(?=\s)|\d{5}|))?/y;
/** Matches the end of a chunk if the next one decides whether a comment begins or ends there. */
const UNDECIDED = /(?:--?|\*|\/(?:\*(?:!\d{0,6})?)?)$/y;
const COMMENT_DELIMITER = /\/\*|\*\//g;

/** The first bytes of two-byte characters, in the character sets whose second byte can look like ASCII. */
const LEAD_BYTES: ReadonlyMap<string, string> = new Map([
  ['big5', '[\xa1-\xf9]'],
  ['cp932', '[\x81-\x9f\xe0-\xfc]'],
  ['sjis', '[\x81-\x9f\xe0-\xfc]'],
  ['gbk', '[\x81-\xfe]'],
  ['gb18030', '[\x81-\xfe]'],
]);

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

export class Tokenizer {
  /** The number of comments so far. */
  comments = 0;
  /** True after a form of version comment for which the server raises a warning. */
  hasDeprecatedComment = false;
  dialect: Dialect;
  readonly #listener: TokenListener;
  /** The delimiter that ends the current string, name or comment, or '' outside of one. */
  #closer = '';
  #quoted = '';
  /** A version comment is run as SQL, or else skipped. One that is skipped may have a comment inside. */
  #versionComment: 'run' | 'skipped' | 'nested' | undefined;
  /** The end of the previous chunk, which is read again with the next one. */
  #held = '';
  /** The last byte of the previous chunk, if it forms a pair with the next byte. */
  #unpaired = '';
  #chunkStart = 0;
  #isLast = false;

  constructor(dialect: Dialect, listener: TokenListener) {
    this.dialect = dialect;
    this.#listener = listener;
  }

  /** True if the text so far ends within quotes or a block comment. */
  get isUnclosed(): boolean {
    return this.#versionComment !== undefined || (this.#closer !== '' && this.#closer !== '\n');
  }

  read(chunk: string, isLast: boolean): void {
    const text = this.#held + this.#maskSecondBytes(chunk);
    this.#chunkStart = this.#held.length;
    this.#held = '';
    this.#isLast = isLast;
    for (let at = 0; at < text.length;) {
      if (this.#closer === '') at = this.#inCode(text, at);
      else at = isQuote(this.#closer) ? this.#inQuotes(text, at) : this.#inComment(text, at);
    }
  }

  /** Overwrites two-byte characters, so that no second byte is taken for a backslash or a backtick. */
  #maskSecondBytes(chunk: string): string {
    const lead = LEAD_BYTES.get(this.dialect.characterSet);
    if (!lead) return chunk;
    const escaped = this.dialect.backslashEscapes ? String.raw`|\\[^]|(\\)$` : '|(?!)()';
    const pairs = new RegExp(`((?:${lead}[@-~\x80-\xfe])+)|(${lead})$${escaped}`, 'g');
    const before = this.#unpaired;
    this.#unpaired = '';
    const mask = (all: string, characters?: string, lastLead?: string, lastBackslash?: string): string => {
      this.#unpaired = lastLead ?? lastBackslash ?? '';
      return characters ? '\x80'.repeat(all.length) : all;
    };
    return (before + chunk).replace(pairs, mask).slice(before.length);
  }

  #inCode(text: string, at: number): number {
    if (IS_WORD[text.charCodeAt(at)]) return this.#word(text, at);
    const char = text.charAt(at);
    if (char === ' ' || (char >= '\t' && char <= '\r')) return at + 1;
    if (isQuote(char)) {
      this.#closer = char;
      return at + 1;
    }
    if (char === ',' && this.#listener.skipsLiterals)
      return this.#emit(char, matchAt(LITERALS, text, at) ? LITERALS.lastIndex : at + 1);
    return '#-/*'.includes(char) ? this.#commentOrOperator(text, at) : this.#emit(char, at + 1);
  }

  #word(text: string, at: number): number {
    let end = at + 1;
    while (end < text.length && IS_WORD[text.charCodeAt(end)]) end += 1;
    // No keyword or name has over 64 characters, but a hexadecimal literal can have millions.
    const word = text.slice(at, Math.min(end, at + 65));
    if (end < text.length || this.#isLast) return this.#emit(word.toLowerCase(), end);
    this.#held = word;
    return end;
  }

  #commentOrOperator(text: string, at: number): number {
    if (!this.#isLast && matchAt(UNDECIDED, text, at)) return this.#hold(text, at);
    if (this.#versionComment === 'run' && text.startsWith('*/', at)) {
      this.#versionComment = undefined;
      return at + 2;
    }
    const [opener, version] = matchAt(COMMENT, text, at) ?? [];
    if (!opener) return this.#emit(text.charAt(at), at + 1);
    this.comments += 1;
    if (version && text.charAt(at + opener.length).trim()) this.hasDeprecatedComment = true;
    const isRun = Number(version) <= this.dialect.version;
    if (version !== undefined) this.#versionComment = isRun ? 'run' : 'skipped';
    if (!isRun) this.#closer = opener.startsWith('/') ? '*/' : '\n';
    return at + opener.length;
  }

  #inComment(text: string, from: number): number {
    const closer = this.#closer;
    const state = this.#versionComment;
    const at =
      state === 'skipped'
        ? (matchAt(COMMENT_DELIMITER, text, from)?.index ?? -1)
        : text.indexOf(closer, from);
    if (at < 0) return this.#hold(text, text.length - 1);
    this.hasDeprecatedComment ||= state === 'nested';
    if (state === 'nested') this.#versionComment = 'skipped';
    if (state === 'skipped') this.#versionComment = text[at] === '/' ? 'nested' : undefined;
    if (state === 'run' || !this.#versionComment) this.#closer = '';
    return at + closer.length;
  }

  #inQuotes(text: string, from: number): number {
    const quote = this.#closer;
    const isName = quote === '`' || (quote === '"' && this.dialect.ansiQuotes);
    const hasEscapes = !isName && this.dialect.backslashEscapes;
    const end = endOfQuoted(text, from, quote, hasEscapes);
    const contentEnd =
      end < 0 ? text.length - Number(hasEscapes && isEscaped(text, from, text.length)) : end - 1;
    if (this.#quoted.length < MAX_TOKEN_LENGTH) this.#quoted += text.slice(from, contentEnd);
    // A quote at the end of a chunk may be the first of a doubled one.
    if (end < 0 || (end === text.length && !this.#isLast)) return this.#hold(text, contentEnd);
    const token = isName ? `\`${this.#quoted.toLowerCase()}` : `'${this.#quoted}`;
    this.#closer = '';
    this.#quoted = '';
    return this.#emit(token, end);
  }

  #emit(token: string, end: number): number {
    this.#listener.token(token, end - 1 - this.#chunkStart);
    return end;
  }

  #hold(text: string, from: number): number {
    this.#held = text.slice(from);
    return text.length;
  }
}

/**
 * Finds quotes, comments and tokens in MySQL's SQL. `backslashEscapes` is false under the sql_mode
 * NO_BACKSLASH_ESCAPES. The patterns are the source text of regular expressions, and have no capturing
 * groups.
 */

export const isQuote = (char: string): boolean => char === "'" || char === '"' || char === '`';

const hasEscapes = (quote: string, backslashEscapes: boolean): boolean => backslashEscapes && quote !== '`';

/**
 * A pattern for a string or a quoted name. One that is not closed reaches to the end of the text. Under the
 * sql_mode ANSI_QUOTES, double quotes enclose a name, in which a backslash is an ordinary character.
 */
export const quotedPattern = (backslashEscapes: boolean, ansiQuotes = false): string =>
  ["'", '"', '`']
    .map((quote) => {
      const escapes = hasEscapes(quote, backslashEscapes) && !(ansiQuotes && quote === '"');
      const content = escapes ? String.raw`[^${quote}\\]+|\\[^]` : `[^${quote}]+`;
      return `${quote}(?:${content}|${quote}${quote})*${quote}?`;
    })
    .join('|');

/** Patterns for a closed string and a closed name, as SHOW CREATE prints them. */
export const QUOTED_TEXT = String.raw`'(?:[^'\\]|\\[^]|'')*'`;
export const QUOTED_NAME = '`(?:[^`]|``)*`';

/** A pattern for the start of a comment that ends with its line. */
export const LINE_COMMENT = String.raw`(?:#|--(?=[ \t-\r]))`;

/**
 * A pattern for the start of a block comment that the server ignores. It does not ignore `/*+` or `/*!`,
 * unless the latter has one of MariaDB's version numbers.
 */
export const PLAIN_COMMENT = String.raw`/\*(?:(?![!+])|!(?:999999|1\d{5}))`;

/**
 * Returns the index after the closing `quote`, or -1 if `text` ends first. `from` is inside the quotes.
 * Unlike a regular expression, this scan can resume on the next line, and takes no memory for a long string.
 */
export function endOfQuoted(text: string, from: number, quote: string, backslashEscapes: boolean): number {
  const escapes = hasEscapes(quote, backslashEscapes);
  for (let at = text.indexOf(quote, from); at >= 0; at = text.indexOf(quote, at + 1)) {
    if (escapes && isEscaped(text, from, at)) continue;
    if (text[at + 1] !== quote) return at + 1;
    at += 1;
  }
  return -1;
}

/** True if an odd number of backslashes, none of them before `from`, precedes the index `at`. */
export function isEscaped(text: string, from: number, at: number): boolean {
  let first = at;
  while (first > from && text[first - 1] === '\\') first -= 1;
  return (at - first) % 2 === 1;
}

/**
 * The pattern for what the tokenizer skips: comments, and the delimiters of `/*!` comments. The content of
 * the latter counts as executed, because the binary log turns those for later versions into plain comments.
 */
const SKIPPED = String.raw`/\*!\d*|/\*[^]*?(?:\*/|$)|${LINE_COMMENT}[^\n]*|\*/(?!\*)`;
/** Matches a token, which it captures, or something to skip. */
export const tokenPattern = (backslashEscapes: boolean, ansiQuotes = false): RegExp =>
  new RegExp(
    String.raw`${SKIPPED}|(${quotedPattern(backslashEscapes, ansiQuotes)}|[\w$\x80-\uffff]+|\S)`,
    'g',
  );
const WITH_ESCAPES = tokenPattern(true);
const WITHOUT_ESCAPES = tokenPattern(false);

/**
 * Yields the words, names, strings and punctuation of SQL text, without comments. Quoted tokens keep their
 * quotes.
 */
export function* tokensOf(text: string, backslashEscapes = true): Generator<string, undefined> {
  for (const [, token] of text.matchAll(backslashEscapes ? WITH_ESCAPES : WITHOUT_ESCAPES))
    if (token) yield token;
}

/** A name without its quotes, if it has any. */
export function unquoted(name: string): string {
  const quote = name.charAt(0);
  return isQuote(quote) ? name.slice(1, -1).replaceAll(quote + quote, quote) : name;
}

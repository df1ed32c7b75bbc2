/**
 * Searches and edits SQL text with regular expressions. Patterns run on a mask: a copy of the same length in
 * which comments are blank and quoted text is replaced by `_`. A pattern therefore never matches inside the
 * user's data.
 */
import {
  endOfQuoted,
  isQuote,
  LINE_COMMENT,
  PLAIN_COMMENT,
  quotedPattern,
} from '../../../mysql/sql/lexer.ts';

/**
 * A pattern for an identifier, or the user or host of an account. It applies to `MaskedSql.mask`, where
 * quoted text is all `_`.
 */
export const NAME = '(?:`_*`|"_*"|\'_*\'|[\\w$]+)';
/**
 * A pattern for a bare or quoted identifier in `MaskedSql.mask`. Unlike NAME, it excludes single-quoted
 * strings.
 */
export const IDENTIFIER = '(?:`_*`|"_*"|[\\w$]+)';

const COMMENTS = String.raw`${PLAIN_COMMENT}[^]*?(?:\*/|$)|/\*!\d*|\*/|${LINE_COMMENT}[^\n]*`;
const hidden = (backslashEscapes: boolean): RegExp =>
  new RegExp(`(${quotedPattern(backslashEscapes)})|${COMMENTS}`, 'g');
const WITH_ESCAPES = hidden(true);
const WITHOUT_ESCAPES = hidden(false);
/** Matches the fractional part of a number in a list of values, with the comma or parenthesis after it. */
const FRACTION = /\.\d+(?:e[+-]?\d+)?[,)]/iy;

function isPlainAt(text: string, at: number): boolean {
  const char = text[at];
  if (char === '-') return text[at + 1] !== '-';
  if (char !== '.') return char !== ';' && char !== '/' && char !== '#';
  FRACTION.lastIndex = at;
  return FRACTION.test(text);
}

/**
 * The text of a regular expression's match and of its capture groups. An unmatched group is the empty string.
 */
type Groups = readonly string[];

export class MaskedSql {
  readonly text: string;
  readonly #backslashEscapes: boolean;
  #mask: string | undefined;

  constructor(text: string, backslashEscapes = true) {
    this.text = text;
    this.#backslashEscapes = backslashEscapes;
  }

  get mask(): string {
    this.#mask ??= this.text
      .replace(this.#backslashEscapes ? WITH_ESCAPES : WITHOUT_ESCAPES, (all, quoted?: string) =>
        quoted
          ? all
              .charAt(0)
              .padEnd(all.length - 1, '_')
              .padEnd(all.length, all.charAt(0))
          : ' '.repeat(all.length),
      )
      .replace(/[\x80-\xff]/g, '_');
    return this.#mask;
  }

  /**
   * True if the text after `from` has no comment, no qualified name and no second statement. `from` must be
   * outside quotes. This avoids computing `mask`, which takes many times the size of a long INSERT in memory.
   */
  isPlainFrom(from: number): boolean {
    const { text } = this;
    for (let at = from; at < text.length;) {
      if (!isPlainAt(text, at)) return false;
      at = isQuote(text.charAt(at)) ? this.endOfQuoted(at) : at + 1;
    }
    return true;
  }

  /**
   * Returns the offset after the quoted text that begins at `at`, or the end of the text if the quote is not
   * closed.
   */
  endOfQuoted(at: number): number {
    const end = endOfQuoted(this.text, at + 1, this.text.charAt(at), this.#backslashEscapes);
    return end < 0 ? this.text.length : end;
  }

  is(pattern: RegExp): boolean {
    return this.mask.search(pattern) >= 0;
  }

  /**
   * Returns all matches outside comments and quoted text. As in `replace`, `pattern` needs the flags `d` and
   * `g`.
   */
  matches(pattern: RegExp): readonly Groups[] {
    return [...this.mask.matchAll(pattern)].map((match) => this.#groups(match));
  }

  match(pattern: RegExp): Groups {
    return this.matches(pattern)[0] ?? [];
  }

  replace(pattern: RegExp, by: (groups: Groups) => string): MaskedSql {
    let text = '';
    let at = 0;
    for (const match of this.mask.matchAll(pattern)) {
      text += this.text.slice(at, match.index) + by(this.#groups(match));
      at = match.index + match[0].length;
    }
    return at === 0 ? this : this.with(text + this.text.slice(at));
  }

  with(text: string): MaskedSql {
    return new MaskedSql(text, this.#backslashEscapes);
  }

  /**
   * Returns a part of the SQL. The part inherits its `mask` (the text with comments and quoted content
   * blanked out) instead of being scanned again, so it may begin inside a versioned comment.
   */
  slice(from: number, end?: number): MaskedSql {
    const part = this.with(this.text.slice(from, end));
    part.#mask = this.mask.slice(from, end);
    return part;
  }

  /**
   * Returns the content of a string literal that itself holds SQL, as in PREPARE. The decoding is
   * approximate, but suffices to parse that SQL: an escaped tab or carriage return becomes a space, for
   * example.
   */
  unescaped(literal: string): string {
    const quote = literal.charAt(0);
    const escapes = new RegExp(
      this.#backslashEscapes ? String.raw`${quote}(${quote})|\\([^])` : `${quote}(${quote})()`,
      'g',
    );
    return literal
      .slice(1, -1)
      .replace(
        escapes,
        (_, doubled?: string, char = '') => doubled ?? char.replace('n', '\n').replace(/[rt]/, ' '),
      );
  }

  /**
   * Parses the comma-separated list that begins at `from`. `end` is the offset of its closing parenthesis, or
   * else of the end of the statement.
   */
  list(from: number): { readonly items: readonly MaskedSql[]; readonly end: number } {
    const mask = this.mask.trimEnd();
    const items: MaskedSql[] = [];
    let start = from;
    let depth = 0;
    for (let at = from; ; at += 1) {
      if (mask[at] === '(') depth += 1;
      if (mask[at] === ')') depth -= 1;
      const isLast = depth < 0 || at >= mask.length;
      if (isLast || (depth === 0 && mask[at] === ',')) {
        items.push(this.with(this.text.slice(start, at)));
        start = at + 1;
      }
      if (isLast) return { items, end: at };
    }
  }

  /** Applies `change` to each item of the comma-separated list that begins at `from`. */
  mapList(from: number, change: (item: MaskedSql) => MaskedSql): MaskedSql {
    const { items, end } = this.list(from);
    return this.with(
      this.text.slice(0, from) + items.map((item) => change(item).text).join(',') + this.text.slice(end),
    );
  }

  #groups({ indices }: RegExpExecArray): Groups {
    return [...(indices ?? [])].map((range) => (range ? this.text.slice(...range) : ''));
  }
}

/**
 * A template tag that builds a case-insensitive regular expression for `MaskedSql`. A space matches any run
 * of white space.
 */
export const pattern = (parts: TemplateStringsArray, ...values: readonly string[]): RegExp =>
  new RegExp(String.raw(parts, ...values).replaceAll(' ', '\\s+'), 'dgi');

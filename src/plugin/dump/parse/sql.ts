/** SQL with a mask of the same length, in which comments are blank and quotes hold only `_`. A pattern on the mask cannot match a user's text. */
import {
  endOfQuoted,
  isQuote,
  LINE_COMMENT,
  PLAIN_COMMENT,
  quotedPattern,
} from '../../../mysql/sql/lexer.ts';

/** An identifier, or a part of an account name, in the mask. */
export const NAME = '(?:`_*`|"_*"|\'_*\'|[\\w$]+)';
/** The same without strings. */
export const IDENTIFIER = '(?:`_*`|"_*"|[\\w$]+)';

const COMMENTS = String.raw`${PLAIN_COMMENT}[^]*?(?:\*/|$)|/\*!\d*|\*/|${LINE_COMMENT}[^\n]*`;
const hidden = (backslashEscapes: boolean): RegExp =>
  new RegExp(`(${quotedPattern(backslashEscapes)})|${COMMENTS}`, 'g');
const [WITH_ESCAPES, WITHOUT_ESCAPES] = [hidden(true), hidden(false)];
/** The end of a number in a list of values. */
const FRACTION = /\.\d+(?:e[+-]?\d+)?[,)]/iy;

function isPlainAt(text: string, at: number): boolean {
  const char = text[at];
  if (char === '-') return text[at + 1] !== '-';
  if (char !== '.') return char !== ';' && char !== '/' && char !== '#';
  FRACTION.lastIndex = at;
  return FRACTION.test(text);
}

/** The text of a match and of its groups. A group that took no part is empty. */
type Groups = readonly string[];

export class Sql {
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
   * Whether the rest has no comment, no name with a dot and no second statement. It needs no mask, which takes many times the memory of long rows.
   * `from` is outside of quotes.
   */
  isPlainFrom(from: number): boolean {
    const { text } = this;
    for (let at = from; at < text.length; ) {
      if (!isPlainAt(text, at)) return false;
      at = isQuote(text.charAt(at)) ? this.endOfQuoted(at) : at + 1;
    }
    return true;
  }

  /** After the quote that closes the one at `at`, or else the end of the text. */
  endOfQuoted(at: number): number {
    const end = endOfQuoted(this.text, at + 1, this.text.charAt(at), this.#backslashEscapes);
    return end < 0 ? this.text.length : end;
  }

  is(pattern: RegExp): boolean {
    return this.mask.search(pattern) >= 0;
  }

  /** `pattern` needs the flags `d` and `g`, here and in `replace`. */
  matches(pattern: RegExp): readonly Groups[] {
    return [...this.mask.matchAll(pattern)].map((match) => this.#groups(match));
  }

  match(pattern: RegExp): Groups {
    return this.matches(pattern)[0] ?? [];
  }

  replace(pattern: RegExp, by: (groups: Groups) => string): Sql {
    let [text, at] = ['', 0];
    for (const match of this.mask.matchAll(pattern)) {
      text += this.text.slice(at, match.index) + by(this.#groups(match));
      at = match.index + match[0].length;
    }
    return at === 0 ? this : this.with(text + this.text.slice(at));
  }

  with(text: string): Sql {
    return new Sql(text, this.#backslashEscapes);
  }

  /** Keeps the mask, so the part may begin within a versioned comment. */
  slice(from: number, end?: number): Sql {
    const part = this.with(this.text.slice(from, end));
    part.#mask = this.mask.slice(from, end);
    return part;
  }

  /** What a string in it stands for. Good enough to read it as SQL. */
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

  /** The comma-separated list that begins at `from`, and where it ends: at its closing parenthesis, or with the last word. */
  list(from: number): { readonly items: readonly Sql[]; readonly end: number } {
    const mask = this.mask.trimEnd();
    const items: Sql[] = [];
    for (let [at, start, depth] = [from, from, 0]; ; at += 1) {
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

  /** Changes each item of such a list. */
  mapList(from: number, change: (item: Sql) => Sql): Sql {
    const { items, end } = this.list(from);
    return this.with(
      this.text.slice(0, from) + items.map((item) => change(item).text).join(',') + this.text.slice(end),
    );
  }

  #groups({ indices }: RegExpExecArray): Groups {
    return [...(indices ?? [])].map((range) => (range ? this.text.slice(...range) : ''));
  }
}

/** A pattern for `Sql`, in which a space stands for any white space. */
export const pattern = (parts: TemplateStringsArray, ...values: readonly string[]): RegExp =>
  new RegExp(String.raw(parts, ...values).replaceAll(' ', '\\s+'), 'dgi');

/**
 * Steps through the tokens of a logged statement. It returns only the caller's own keywords, and identifiers,
 * so that no caller can pass on a literal by mistake.
 */
import { tokenPattern, unquoted } from '../sql/lexer.ts';
import { decodeName, lexableText, withActualCharset } from './client-charset.ts';
import type { RawStatement } from './query-event.ts';

export interface QualifiedName {
  readonly database: string;
  readonly name: string;
}

const MAX_NAME_LENGTH = 64;

export class StatementCursor {
  /** The session's default database, or an empty string if it had none. */
  readonly database: string;
  readonly #statement: RawStatement;
  readonly #isTruncated: boolean;
  readonly #text: string;
  readonly #pattern: RegExp;
  /** The tokens that have been read but not consumed. */
  readonly #ahead: string[] = [];
  #isAtEnd = false;

  constructor(statement: RawStatement, isTruncated: boolean) {
    this.database = statement.database;
    this.#statement = withActualCharset(statement);
    this.#isTruncated = isTruncated;
    this.#text = lexableText(this.#statement);
    this.#pattern = tokenPattern(statement.backslashEscapes, statement.ansiQuotes);
  }

  /** True if the caller has needed more of a truncated statement than there is. */
  get hasRunOut(): boolean {
    return this.#isTruncated && this.#isAtEnd;
  }

  /** True if nothing but a semicolon is left of the statement. */
  get isAtEnd(): boolean {
    return ['', ';'].includes(this.#peek(0));
  }

  /** Consumes and returns the first of `phrases` that comes next. A phrase is tokens joined by spaces. */
  take<Phrase extends string>(...phrases: readonly Phrase[]): Phrase | undefined {
    const found = phrases.find((phrase) =>
      phrase.split(' ').every((word, index) => {
        const token = this.#peek(index);
        return token.length === word.length && token.toUpperCase() === word;
      }),
    );
    if (found) this.#ahead.splice(0, found.split(' ').length);
    return found;
  }

  /** Consumes any number of `phrases`. */
  takeAll(...phrases: readonly string[]): void {
    while (this.take(...phrases));
  }

  skip(): void {
    this.#peek(0);
    this.#ahead.shift();
  }

  /** Consumes everything up to and including the next of `phrases`, and returns that phrase. */
  find<Phrase extends string>(...phrases: readonly Phrase[]): Phrase | undefined {
    const firstWords = phrases.map((phrase) => phrase.split(' ')[0]);
    for (let previous = '', token = this.#peek(0); token; token = this.#peek(0)) {
      // After a dot or an at sign, even a reserved word is a name.
      const isKeyword = previous !== '.' && previous !== '@' && firstWords.includes(token.toUpperCase());
      const found = isKeyword && this.take(...phrases);
      if (found) return found;
      // The dot that ends a number, as in `DEFAULT 1.`, qualifies nothing.
      previous = token === '.' && /^\d+$/.test(previous) ? '' : token;
      this.skip();
    }
    return undefined;
  }

  /** Like `find`, but passes over everything in parentheses. */
  findOutsideParentheses<Phrase extends string>(...phrases: readonly Phrase[]): Phrase | undefined {
    for (;;) {
      const found = this.find<Phrase | '('>('(', ...phrases);
      if (found !== '(') return found;
      this.skipParentheses();
    }
  }

  /** Consumes everything up to and including the parenthesis that closes the one consumed last. */
  skipParentheses(): void {
    for (let depth = 1; depth > 0 && this.#peek(0); this.skip())
      depth += Number(this.#peek(0) === '(') - Number(this.#peek(0) === ')');
  }

  /** Consumes a token, and returns its name if it is an identifier that can be decoded. */
  identifier(): string | undefined {
    const token = this.#peek(0);
    this.skip();
    const isName = /^[`\w$\x80-\uffff]/.test(token) || (this.#statement.ansiQuotes && token[0] === '"');
    const name = isName ? decodeName(unquoted(token), this.#statement.collation) : undefined;
    return name && name.length <= MAX_NAME_LENGTH ? name : undefined;
  }

  /** Consumes `name` or `database.name`. Returns undefined unless both parts are known. */
  qualifiedName(defaultDatabase = this.database): QualifiedName | undefined {
    const first = this.identifier();
    const [database, name] = this.take('.') ? [first, this.identifier()] : [defaultDatabase, first];
    return database && name && !this.hasRunOut ? { database, name } : undefined;
  }

  #peek(index: number): string {
    while (this.#ahead.length <= index && !this.#isAtEnd) {
      const match = this.#pattern.exec(this.#text);
      // The last token of a truncated statement may be incomplete.
      this.#isAtEnd = !match || (this.#isTruncated && this.#pattern.lastIndex === this.#text.length);
      if (match?.[1] && !this.#isAtEnd) this.#ahead.push(match[1]);
    }
    return this.#ahead[index] ?? '';
  }
}

/** Returns the fields of a change that name a table. They are left out if the table is unknown. */
export const tableFields = (table: QualifiedName | undefined): { database?: string; table?: string } =>
  table ? { database: table.database, table: table.name } : {};

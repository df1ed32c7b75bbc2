/**
 * Strips quoted text and comments from a long statement that is streamed in chunks, so that its data is not
 * mistaken for function calls.
 */
import { endOfQuoted, isQuote, LINE_COMMENT, PLAIN_COMMENT } from '../../mysql/sql/lexer.ts';

const OPENS = new RegExp(`['"\`]|${LINE_COMMENT}|${PLAIN_COMMENT}`, 'g');
/**
 * The characters whose meaning depends on the next character. At the end of a chunk, they are held back until
 * the next chunk arrives.
 */
const UNDECIDED = `\\'"\`/*-`;
const MAX_UNDECIDED = 4_096;
/**
 * The number of characters from the previous chunk's SQL that are returned again, because a name may span two
 * chunks.
 */
const OVERLAP = 64;

export class LiteralStripper {
  readonly #hasEscapes: boolean;
  /** The delimiter that ends the current string or comment, or '' outside of one. */
  #closer = '';
  #held = '';
  #code = '';

  constructor(hasEscapes: boolean) {
    this.#hasEscapes = hasEscapes;
  }

  codeIn(piece: string): string {
    const all = this.#held + piece;
    let end = all.length;
    while (end > 0 && all.length - end < MAX_UNDECIDED && UNDECIDED.includes(all.charAt(end - 1))) end -= 1;
    this.#held = all.slice(end);
    const text = all.slice(0, end);
    this.#code = this.#code.slice(-OVERLAP);
    for (let at = 0; at < text.length; ) at = this.#closer ? this.#skip(text, at) : this.#read(text, at);
    return this.#code;
  }

  #read(text: string, from: number): number {
    OPENS.lastIndex = from;
    const found = OPENS.exec(text);
    this.#code += text.slice(from, found?.index);
    if (!found) return text.length;
    const [opener] = found;
    this.#closer = isQuote(opener) ? opener : opener.startsWith('/') ? '*/' : '\n';
    this.#code += ' ';
    return OPENS.lastIndex;
  }

  #skip(text: string, from: number): number {
    const closer = this.#closer;
    const found = isQuote(closer)
      ? endOfQuoted(text, from, closer, this.#hasEscapes)
      : text.indexOf(closer, from);
    if (found < 0) return text.length;
    this.#closer = '';
    return isQuote(closer) ? found : found + closer.length;
  }
}

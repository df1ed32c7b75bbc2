/** Finds the code of a statement that passes in pieces, so that its data are not taken for function calls. */
import { endOfQuoted, isQuote, LINE_COMMENT, PLAIN_COMMENT } from '../../mysql/sql/lexer.ts';

const OPENS = new RegExp(`['"\`]|${LINE_COMMENT}|${PLAIN_COMMENT}`, 'g');
/** What these mean depends on the next character, so they wait for the next piece. */
const UNDECIDED = `\\'"\`/*-`;
const MOST_UNDECIDED = 4_096;
/** Characters of code that are returned again: a name may lie across two pieces. */
const OVERLAP = 64;

export class LongStatement {
  readonly #hasEscapes: boolean;
  /** What ends the open string or comment. */
  #closer = '';
  #held = '';
  #code = '';

  constructor(hasEscapes: boolean) {
    this.#hasEscapes = hasEscapes;
  }

  codeIn(piece: string): string {
    const all = this.#held + piece;
    let end = all.length;
    while (end > 0 && all.length - end < MOST_UNDECIDED && UNDECIDED.includes(all.charAt(end - 1))) end -= 1;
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

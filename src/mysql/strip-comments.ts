/**
 * Bash without its comments and indentation. Lines keep their numbers, so that bash's errors still point into the source. The test lets bash compare
 * each script before and after.
 */

/** `<<END`, `<<-END` and `<<'END'`, but not `<<<`. */
const HEREDOC = /<<(-?) *(['"]?)([A-Za-z_]\w*)\2/y;
const BLANKS = /[ \t]*/y;

/** Throws when a quote, a bracket or a here-document does not end. */
export const stripComments = (script: string): string => new Stripper(script).commands();

class Stripper {
  readonly #text: string;
  #at = 0;
  /** The last lines of the here-documents that begin after this line. */
  #heredocs: RegExp[] = [];

  constructor(text: string) {
    this.#text = text;
  }

  /** Up to and with the `)` of a substitution, or else to the end. */
  commands(isSubstitution = false): string {
    let [kept, depth, cases] = ['', 0, 0];
    while (this.#at < this.#text.length) {
      const isWordStart = /(^|[ \t\n;&|(])$/.test(kept.slice(-1)) && !/\\.$/s.test(kept.slice(-2));
      if (isWordStart && this.#sees('#') && !(this.#at === 0 && this.#sees('#!'))) {
        this.#match(/.*/y);
        kept = kept.replace(/(?<!\\)[ \t]+$/, '');
      } else if (this.#sees('\n')) {
        kept += this.#take(1) + this.#heredocBodies();
        this.#match(BLANKS);
      } else if (this.#sees('((')) kept += this.#take(1) + this.#enclosed(')');
      else if (this.#sees('<<')) kept += this.#redirection();
      else if (isWordStart && this.#sees(/case\s/y)) [kept, cases] = [kept + this.#take(4), cases + 1];
      else if (isWordStart && this.#sees(/esac\b/y)) [kept, cases] = [kept + this.#take(4), cases - 1];
      else if (this.#sees('(')) [kept, depth] = [kept + this.#take(1), depth + 1];
      else if (this.#sees(')')) {
        kept += this.#take(1);
        // the pattern of a case has no opening bracket
        if (depth > 0) depth -= 1;
        else if (isSubstitution && cases <= 0) return kept;
      } else kept += this.#wordPart();
    }
    if (isSubstitution) throw new Error('a $( does not end');
    return kept;
  }

  /** A character, or all that a quote or an expansion encloses. */
  #wordPart(isQuoted = false): string {
    if (this.#sees('\\')) return this.#take(2);
    if (this.#sees('$((')) return this.#take(2) + this.#enclosed(')');
    if (this.#sees('$(')) return this.#take(2) + this.commands(true);
    if (this.#sees('${')) return this.#take(2) + this.#enclosed('}');
    if (this.#sees('`')) return this.#required(/`(\\.|[^`\\])*`/sy);
    if (isQuoted) return this.#take(1);
    if (this.#sees("$'")) return this.#required(/\$'(\\.|[^'\\])*'/sy);
    if (this.#sees("'")) return this.#required(/'[^']*'/y);
    if (this.#sees('"')) return this.#take(1) + this.#enclosed('"');
    return this.#take(1);
  }

  /** Up to and with `end`. There are no comments in here. */
  #enclosed(end: ')' | '}' | '"'): string {
    let kept = '';
    while (!this.#sees(end)) {
      if (this.#at >= this.#text.length) throw new Error(`a ${end} is missing`);
      kept +=
        end === ')' && this.#sees('(') ? this.#take(1) + this.#enclosed(')') : this.#wordPart(end === '"');
    }
    return kept + this.#take(1);
  }

  #redirection(): string {
    if (this.#sees('<<<')) return this.#take(3);
    const [operator, dash, , word] = this.#match(HEREDOC) ?? [];
    if (!operator) throw new Error(`a here-document needs a plain word: ${this.#match(/.*/y)}`);
    this.#heredocs.push(new RegExp(`(.*\\n)*?${dash ? '\\t*' : ''}${word}(\\n|$)`, 'y'));
    return operator;
  }

  #heredocBodies(): string {
    return this.#heredocs
      .splice(0)
      .map((body) => this.#required(body))
      .join('');
  }

  #sees(what: string | RegExp): boolean {
    if (typeof what === 'string') return this.#text.startsWith(what, this.#at);
    what.lastIndex = this.#at;
    return what.test(this.#text);
  }

  #take(length: number): string {
    this.#at += length;
    return this.#text.slice(this.#at - length, this.#at);
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const found = pattern.exec(this.#text);
    this.#at += found?.[0].length ?? 0;
    return found;
  }

  #required(pattern: RegExp): string {
    const found = this.#match(pattern);
    if (!found) throw new Error(`this does not end: ${this.#match(/.*/y)}`);
    return found[0];
  }
}

/** The words and names of a statement, for questions that a pattern cannot answer. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { IDENTIFIER, type Sql } from './sql.ts';

export interface Token {
  /** A keyword or a sign, in upper case. Of anything else, its mask. */
  readonly word: string;
  /** What a name with dots begins with. */
  readonly qualifier: string | undefined;
  /** It is `name.*`. */
  readonly isAll: boolean;
  /** Parentheses around it. */
  readonly depth: number;
}

/** Numbers, variables and the hosts of accounts have dots, too. */
const NO_NAME = String.raw`'_*'|\d*\.\d+|\d+\.|@+[\w$.-]*`;
const DOT = String.raw`(?:\.|\s+\.(?!\d))\s*`;

export function* tokensOf({ text, mask }: Sql): Generator<Token, undefined> {
  const next = new RegExp(
    String.raw`/\*\+|${NO_NAME}|(${IDENTIFIER})((?:${DOT}(?:${IDENTIFIER}|\*))*)|\S`,
    'g',
  );
  let depth = 0;
  for (let match = next.exec(mask); match; match = next.exec(mask)) {
    const [all, first = '', more = ''] = match;
    // the mask keeps an optimizer hint, but not its end
    if (all === '/*+') {
      next.lastIndex = text.indexOf('*/', match.index) + 1 || mask.length;
      continue;
    }
    if (all === ')') depth -= 1;
    const qualifier = more ? unquoted(text.slice(match.index, match.index + first.length)) : undefined;
    yield { word: all.toUpperCase(), qualifier, isAll: /^\s*\.\s*\*$/.test(more), depth };
    if (all === '(') depth += 1;
  }
}

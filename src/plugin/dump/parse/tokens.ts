/** Splits a statement into tokens, for analysis that a regular expression cannot do. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { IDENTIFIER, type MaskedSql } from './search-outside-quotes.ts';

export interface Token {
  /** The token's text in upper case, with quoted content replaced by `_`. */
  readonly word: string;
  /** The first part of a qualified name, such as `shop` in `shop.orders`. */
  readonly qualifier: string | undefined;
  /** True if the token has the form `name.*`. */
  readonly isAll: boolean;
  /** The number of parentheses that enclose the token. */
  readonly depth: number;
}

/**
 * A pattern for tokens that may contain dots but are not qualified names: strings, numbers, variables and
 * account hosts.
 */
const NO_NAME = String.raw`'_*'|\d*\.\d+|\d+\.|@+[\w$.-]*`;
const DOT = String.raw`(?:\.|\s+\.(?!\d))\s*`;

export function* tokensOf({ text, mask }: MaskedSql): Generator<Token, undefined> {
  const next = new RegExp(
    String.raw`/\*\+|${NO_NAME}|(${IDENTIFIER})((?:${DOT}(?:${IDENTIFIER}|\*))*)|\S`,
    'g',
  );
  let depth = 0;
  for (let match = next.exec(mask); match; match = next.exec(mask)) {
    const [all, first = '', more = ''] = match;
    // Skip an optimizer hint. Search for its end in the original text, because the mask blanks that out.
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

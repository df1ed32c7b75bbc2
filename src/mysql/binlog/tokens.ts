/** The words, names, strings and signs of a logged statement, without its comments. */
import type { Query } from './query.ts';

/** What is in `/*!` was run: the server logs a comment for a later version as a plain one. */
const SKIPPED = String.raw`/\*!\d*|/\*[^]*?(?:\*/|$)|(?:#|--\s)[^\n]*|\*/(?!\*)`;
const plain = (quote: string): string => `${quote}(?:[^${quote}]+|${quote}${quote})*${quote}?`;
const escaping = (quote: string): string =>
  String.raw`${quote}(?:[^${quote}\\]+|\\[^]|${quote}${quote})*${quote}?`;
const tokens = (string: typeof plain): RegExp =>
  new RegExp(String.raw`${SKIPPED}|(${string("'")}|${string('"')}|${plain('`')}|[\w$\x80-\uffff]+|\S)`, 'g');
const [WITH_ESCAPES, WITHOUT_ESCAPES] = [tokens(escaping), tokens(plain)];

/** Quoted ones keep their quotes. */
export function* tokensOf({ text, backslashEscapes }: Query): Generator<string, undefined> {
  for (const [, token] of text.matchAll(backslashEscapes ? WITH_ESCAPES : WITHOUT_ESCAPES))
    if (token) yield token;
}

export const unquoted = (token: string): string => (/^['"`]/.test(token) ? token.slice(1, -1) : token);

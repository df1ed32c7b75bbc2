/** How text gets through the mysql client unchanged. */
import { quoteBytes } from './quote.ts';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', 0: '\0' };

/** A value as it is printed with --batch. */
export const unescapedField = (field: string): string =>
  field.replace(/\\(.)/g, (_, char: string) => ESCAPES[char] ?? char);

/** Statements that run this one. The client would not keep all line breaks and backslashes of a name in it. */
export const prepared = (statement: string): string[] => [
  `SET @query = _utf8mb4 ${quoteBytes(statement)}`,
  'PREPARE one FROM @query',
  'EXECUTE one',
];

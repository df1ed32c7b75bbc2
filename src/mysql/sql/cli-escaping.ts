/**
 * Encodes statements for the mysql command-line client and decodes its output, so that text passes unchanged.
 */
import { quoteBytes } from './quote.ts';

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', 0: '\0' };

/** Decodes the backslash escapes in a value that `mysql --batch` has printed. */
export const unescapedField = (field: string): string =>
  field.replace(/\\(.)/g, (_, char: string) => ESCAPES[char] ?? char);

/**
 * Returns statements that run `statement` from a hex literal through PREPARE. Otherwise the mysql client
 * would alter some line breaks and backslashes in identifiers.
 */
export const asHexPreparedStatements = (statement: string): string[] => [
  `SET @query = _utf8mb4 ${quoteBytes(statement)}`,
  'PREPARE one FROM @query',
  'EXECUTE one',
];

/** Quotes identifiers and values for SQL. */

export const quoteName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/**
 * Returns an SQL string literal. It is valid only without NO_BACKSLASH_ESCAPES; the operator's sessions clear
 * sql_mode when they start.
 */
export const quoteText = (text: string): string => `'${text.replace(/[\\']/g, '\\$&')}'`;

/** A binary literal, which means the same under every sql_mode and character set. */
export const quoteBytes = (text: string, encoding: 'utf8' | 'latin1' = 'utf8'): string =>
  `x'${Buffer.from(text, encoding).toString('hex')}'`;

/** The name of a database or table for a message, quoted if need be. */
export function shownName(identifier: string): string {
  const name = identifier.replace(/\p{C}/gu, '?');
  return /^[\p{L}\d_$]+$/u.test(name) ? name : quoteName(name);
}

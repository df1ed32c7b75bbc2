export const quoteName = (name: string): string => `\`${name.replaceAll('`', '``')}\``;

/** The name of a database or table for a message, quoted if need be. */
export function shownName(identifier: string): string {
  const name = identifier.replace(/\p{C}/gu, '?');
  return /^[\p{L}\d_$]+$/u.test(name) ? name : quoteName(name);
}

/** An identifier for a message, quoted if need be. The agent passes names in hex, so that they mean nothing to bash or SQL. */
export function nameFromHex(hex: string): string {
  const name = Buffer.from(hex, 'hex').toString().replace(/\p{C}/gu, '?');
  return /^[\p{L}\d_$]+$/u.test(name) ? name : `\`${name.replaceAll('`', '``')}\``;
}

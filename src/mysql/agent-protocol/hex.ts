/**
 * Encodes the names of users, databases and tables in hex, so that they need no escaping in SQL or in lists.
 */

/** Returns the UTF-8 bytes of a name in upper-case hex, like MySQL's HEX(). */
export const toHex = (name: string): string => Buffer.from(name).toString('hex').toUpperCase();

export const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString();

/** Names of users, databases and tables travel in hex, as MySQL's HEX() writes it, so that they mean nothing to SQL or a separator. */
export const toHex = (name: string): string => Buffer.from(name).toString('hex').toUpperCase();

export const fromHex = (hex: string): string => Buffer.from(hex, 'hex').toString();

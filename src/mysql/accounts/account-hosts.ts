/**
 * Tells which clients the host part of an account matches (MySQL manual, "Specifying Account Names"). Members
 * run with skip_name_resolve, so they know a client only by its IP address.
 */
import { isIPv4 } from 'node:net';
import { matchesPattern } from './privileges.ts';

/** False for a host name such as `db.example.com` or `%.example.com`, which matches no client of a member. */
export const canMatchAnAddress = (host: string): boolean =>
  /^[\d.%_/]+$/.test(host) || (/^[\da-f:.%_]+$/i.test(host) && /[:%]/.test(host));

const bitsOf = (address: string): number =>
  address.split('.').reduce((bits, byte) => (bits << 8) | Number(byte), 0);

/**
 * True if the host part matches a client's address. The host part is an address, a pattern such as `10.%`, or
 * an IPv4 network such as `10.0.0.0/8` or `10.0.0.0/255.0.0.0`.
 */
export function matchesAddress(host: string, address: string): boolean {
  const [network = '', mask] = host.split('/');
  if (mask === undefined) return matchesPattern(host.toLowerCase(), address.toLowerCase());
  if (!isIPv4(network) || !isIPv4(address)) return false;
  const maskBits = isIPv4(mask) ? bitsOf(mask) : ~(2 ** (32 - Number(mask)) - 1);
  return (bitsOf(address) & maskBits) === bitsOf(network);
}

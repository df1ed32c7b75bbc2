/**
 * The hashing and decryption that MySQL's authentication plugins use. A password is held as a latin1 string,
 * with one character for each byte.
 */
import { constants, hash, type KeyObject, privateDecrypt } from 'node:crypto';
import { EMPTY, nulTerminatedString, ProtocolError, Reader, raw } from './bytes.ts';

export const CACHING_SHA2 = 'caching_sha2_password';

/**
 * The codes that caching_sha2_password exchanges after the scramble: request the public key, fast
 * authentication succeeded, and perform full authentication.
 */
export const SHA2 = { SEND_KEY: 2, IS_CACHED: 3, SEND_PASSWORD: 4 } as const;

const digest = (algorithm: string, ...parts: Buffer[]): Buffer =>
  hash(algorithm, Buffer.concat(parts), 'buffer');

const xor = (bytes: Buffer, mask: Buffer): Buffer =>
  Buffer.from(bytes.map((byte, at) => byte ^ (mask[at % mask.length] ?? 0)));

/**
 * Computes an authentication plugin's response to the server's nonce. For some plugins that is the cleartext
 * password, so the connection must use TLS.
 */
export function authResponseFor(plugin: string, nonce: Buffer, password: string): Buffer {
  if (plugin === 'sha256_password' || plugin === 'mysql_clear_password') return nulTerminatedString(password);
  if (plugin !== CACHING_SHA2 && plugin !== 'mysql_native_password')
    throw new ProtocolError(`the authentication plugin ${plugin} is not supported`);
  if (!password) return EMPTY;
  const algorithm = plugin === CACHING_SHA2 ? 'sha256' : 'sha1';
  const once = digest(algorithm, raw(password));
  const twice = digest(algorithm, once);
  return xor(
    once,
    plugin === CACHING_SHA2 ? digest(algorithm, twice, nonce) : digest(algorithm, nonce, twice),
  );
}

/**
 * Decrypts the RSA-encrypted password of a client without TLS. Returns undefined if that fails, as when the
 * client used another public key.
 */
export function decryptPassword(key: KeyObject, nonce: Buffer, encrypted: Buffer): string | undefined {
  try {
    const masked = privateDecrypt({ key, padding: constants.RSA_PKCS1_OAEP_PADDING }, encrypted);
    return new Reader(xor(masked, nonce)).terminated();
  } catch {
    return undefined;
  }
}

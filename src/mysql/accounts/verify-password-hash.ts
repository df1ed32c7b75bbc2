/** Checks a password against mysql.user.authentication_string. */
import { hash } from 'node:crypto';

/**
 * Matches a caching_sha2_password hash. It captures the rounds (in thousands, hexadecimal), salt and digest.
 */
const CACHING_SHA2 = /^\$A\$([0-9A-F]{3})\$(.{20})(.{43})$/s;
/**
 * The maximum number of hash rounds to compute. A user can set its own hash, and computing it blocks the
 * event loop. MySQL's default is 5,000 or 10,000.
 */
const MAX_ROUNDS = 20_000;

/** Matches a sha256_password hash, which always has 5,000 rounds. It captures the salt and the digest. */
const SHA256 = /^\$5\$(.{20})\$(.{43})$/s;

/** The number of remembered results, which is enough for the users and tenants of several Mysqls. */
const MAX_CACHED = 10_000;
/**
 * The remembered results. Each key is a digest of the password and the stored hash, so that the cache keeps
 * no password in memory.
 */
const cached = new Map<string, boolean>();

/**
 * True if the password matches the stored hash. Undefined for an unknown plugin or format, or too many
 * rounds. The password must not be empty.
 */
export function matchesHash(password: string, plugin: string, stored: Buffer): boolean | undefined {
  const text = stored.toString('latin1');
  if (plugin === 'mysql_native_password')
    return text === `*${hash('sha1', hash('sha1', password, 'buffer')).toUpperCase()}`;
  if (plugin !== 'caching_sha2_password' && plugin !== 'sha256_password') return undefined;
  if (text === '') return false;
  const [thousands = '', salt = '', digest] =
    plugin === 'sha256_password'
      ? ['5', ...(SHA256.exec(text)?.slice(1) ?? [])]
      : (CACHING_SHA2.exec(text)?.slice(1) ?? []);
  const rounds = Number.parseInt(thousands, 16) * 1_000;
  if (!digest || rounds > MAX_ROUNDS) return undefined;
  const key = hash('sha256', JSON.stringify([password, text]), 'base64');
  const matches =
    cached.get(key) ??
    digest === encode(shaCrypt(Buffer.from(password), Buffer.from(salt, 'latin1'), rounds));
  if (cached.size >= MAX_CACHED) cached.clear();
  cached.set(key, matches);
  return matches;
}

const sha256 = (parts: readonly Buffer[]): Buffer => hash('sha256', Buffer.concat(parts), 'buffer');

/**
 * Computes Unix crypt with SHA-256. No library can be used, because they cut the salt to 16 bytes as the
 * specification says, and MySQL's salt has 20.
 */
function shaCrypt(password: Buffer, salt: Buffer, rounds: number): Buffer {
  const alternate = sha256([password, salt, password]);
  const byBits = [...password.length.toString(2)]
    .reverse()
    .map((bit) => (bit === '1' ? alternate : password));
  let digest = sha256([password, salt, Buffer.alloc(password.length, alternate), ...byBits]);
  const sequence = (of: Buffer, times: number) => Buffer.alloc(of.length, sha256(Array(times).fill(of)));
  const p = sequence(password, password.length);
  const s = sequence(salt, 16 + digest.readUInt8(0));
  for (let round = 0; round < rounds; round += 1) {
    const middle = [...(round % 3 ? [s] : []), ...(round % 7 ? [p] : [])];
    digest = sha256(round % 2 ? [p, ...middle, digest] : [digest, ...middle, p]);
  }
  return digest;
}

const ALPHABET = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** Encodes a digest in crypt's variant of base64, which shuffles the bytes and puts the low bits first. */
function encode(digest: Buffer): string {
  const triples = Array.from({ length: 10 }, (_, at) => [0, 10, 20].map((step) => (21 * at + step) % 30));
  return [...triples, [31, 30]]
    .flatMap((offsets) => {
      const bits = offsets.reduce((sum, offset) => sum * 256 + digest.readUInt8(offset), 0);
      return Array.from({ length: offsets.length + 1 }, (_, at) => ALPHABET[(bits >> (6 * at)) & 63]);
    })
    .join('');
}

/**
 * Encrypts objects with AES-256-GCM, as nonce (12 bytes), ciphertext and tag (16 bytes). The keys are the
 * files of a mounted Secret.
 */
import { createCipheriv, createDecipheriv, createHash, type DecipherGCM, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';

export interface Key {
  readonly bytes: Buffer;
  /** Identifies the key in manifests and messages without revealing it. */
  readonly fingerprint: string;
}

/**
 * Derives a key from the content of a key file. Trailing line breaks are ignored, because editors and kubectl
 * add them.
 */
export function keyFrom(text: Buffer): Key {
  let end = text.length;
  while (end > 0 && (text[end - 1] === 10 || text[end - 1] === 13)) end -= 1;
  const bytes = sha256(text.subarray(0, end));
  return { bytes, fingerprint: sha256(bytes).toString('hex').slice(0, 16) };
}

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();

/** Returns all keys in the folder by file name. The map is empty if no Secret is mounted there. */
export function readKeys(folder: string): ReadonlyMap<string, Key> {
  // Skip the kubelet's hidden folders, into which the visible files link.
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => !file.startsWith('.')) : [];
  return new Map(files.map((file) => [file, keyFrom(readFileSync(join(folder, file)))]));
}

/**
 * Returns the key for new backups, or undefined if encryption is off. Throws Permanent if encryption is on
 * and the key is missing.
 */
export function encryptingKey(folder: string): Key | undefined {
  return existsSync(folder) ? requireKey(readKeys(folder).get(ACTIVE_KEY_NAME)) : undefined;
}

/**
 * Returns the key, or throws Permanent if it is missing or empty. Otherwise a typo in the Secret would
 * produce backups that anyone can read.
 */
export function requireKey(key: Key | undefined): Key {
  if (!key || key.fingerprint === keyFrom(Buffer.alloc(0)).fingerprint) {
    throw new Permanent(
      `the Secret that spec.backup.encryptionSecret names is missing, or has no value for "${ACTIVE_KEY_NAME}": set it to 32 random bytes in base64`,
    );
  }
  return key;
}

/**
 * Returns the key with which a backup or segment was encrypted, or undefined if it is not encrypted. Throws
 * Permanent if the mounted Secret lacks that key.
 */
export function decryptingKey(
  what: string,
  encryption: { readonly key: string } | undefined,
  { keys, verify }: { readonly keys: string; readonly verify: boolean },
): Key | undefined {
  if (!encryption) return undefined;
  const known = readKeys(keys);
  const key = [...known.values()].find(({ fingerprint }) => fingerprint === encryption.key);
  if (key) return key;
  const field = `spec.${verify ? 'backup' : 'restore'}.encryptionSecret`;
  const there = [...known].map(([file, { fingerprint }]) => `${file} (${fingerprint})`).join(', ');
  throw new Permanent(
    `${what} is encrypted with the key ${encryption.key}, which ${field} does not hold: add it to that Secret, under any name. There is ${there || 'no key'}`,
  );
}

/** The entry of the Secret that encrypts new objects. Every entry can be used to decrypt. */
export const ACTIVE_KEY_NAME = 'key';
const ALGORITHM = 'aes-256-gcm';
const NONCE_BYTES = 12;
const TAG_BYTES = 16;

export async function* encrypted(
  { bytes }: Key,
  plain: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const nonce = randomBytes(NONCE_BYTES);
  const cipher = createCipheriv(ALGORITHM, bytes, nonce);
  yield nonce;
  for await (const chunk of plain) yield cipher.update(chunk);
  cipher.final();
  yield cipher.getAuthTag();
}

/**
 * Decrypts an object. Throws if the object was modified, truncated or encrypted with another key. That is
 * known only after the last byte, so the caller must not trust the data before the end.
 */
export async function* decrypted(
  { bytes }: Key,
  stored: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let decipher: DecipherGCM | undefined;
  let rest = Buffer.alloc(0);
  for await (const chunk of stored) {
    rest = Buffer.concat([rest, chunk]);
    if (!decipher && rest.length >= NONCE_BYTES) {
      decipher = createDecipheriv(ALGORITHM, bytes, rest.subarray(0, NONCE_BYTES));
      rest = rest.subarray(NONCE_BYTES);
    }
    // Hold back the last 16 bytes, which are the authentication tag if the stream ends here.
    if (decipher && rest.length > TAG_BYTES) {
      yield decipher.update(rest.subarray(0, -TAG_BYTES));
      rest = rest.subarray(-TAG_BYTES);
    }
  }
  if (!decipher || rest.length < TAG_BYTES) throw new Error('it is shorter than an encrypted object can be');
  decipher.setAuthTag(rest);
  decipher.final();
}

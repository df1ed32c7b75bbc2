/** AES-256-GCM over one object: nonce (12 bytes), ciphertext, tag (16 bytes). Keys are files of a mounted Secret. */
import { createCipheriv, createDecipheriv, createHash, type DecipherGCM, randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Permanent } from '../../errors.ts';

export interface Key {
  readonly bytes: Buffer;
  /** Names the key in manifests and messages, and tells nothing of its bytes. */
  readonly fingerprint: string;
}

/** `text`: a file's content. Line breaks at its end do not count, as editors and kubectl add them. */
export function keyFrom(text: Buffer): Key {
  let end = text.length;
  while (end > 0 && (text[end - 1] === 10 || text[end - 1] === 13)) end -= 1;
  const bytes = sha256(text.subarray(0, end));
  return { bytes, fingerprint: sha256(bytes).toString('hex').slice(0, 16) };
}

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();

/** All keys in the folder, by the names of their files. Empty when no Secret is mounted there. */
export function readKeys(folder: string): ReadonlyMap<string, Key> {
  // the kubelet keeps the files in folders that begin with a dot, and links to them
  const files = existsSync(folder) ? readdirSync(folder).filter((file) => !file.startsWith('.')) : [];
  return new Map(files.map((file) => [file, keyFrom(readFileSync(join(folder, file)))]));
}

/** The key with which new backups are encrypted. Undefined when none is wanted. Throws Permanent when it is wanted and missing. */
export function encryptingKey(folder: string): Key | undefined {
  return existsSync(folder) ? wantedKey(readKeys(folder).get(ENCRYPTS)) : undefined;
}

/** Throws Permanent for a key that is missing or empty: without that, a misspelt one would make backups that everybody can read. */
export function wantedKey(key: Key | undefined): Key {
  if (!key || key.fingerprint === keyFrom(Buffer.alloc(0)).fingerprint) {
    throw new Permanent(
      `the Secret that spec.backup.encryptionSecret names is missing, or has no value for "${ENCRYPTS}": 32 random bytes in base64 are a good one`,
    );
  }
  return key;
}

/** The key with which something was encrypted. Undefined when it was not. Throws Permanent when the folder does not hold it. */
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

/** The key of the Secret with which new objects are encrypted. All of its keys decrypt. */
export const ENCRYPTS = 'key';
const ALGORITHM = 'aes-256-gcm';
const NONCE = 12;
const TAG = 16;

export async function* encrypted(
  { bytes }: Key,
  plain: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  const nonce = randomBytes(NONCE);
  const cipher = createCipheriv(ALGORITHM, bytes, nonce);
  yield nonce;
  for await (const chunk of plain) yield cipher.update(chunk);
  cipher.final();
  yield cipher.getAuthTag();
}

/** Throws when the object was changed or cut, or belongs to another key: after its last byte, so nobody may use the data before the end. */
export async function* decrypted(
  { bytes }: Key,
  stored: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let decipher: DecipherGCM | undefined;
  let rest = Buffer.alloc(0);
  for await (const chunk of stored) {
    rest = Buffer.concat([rest, chunk]);
    if (!decipher && rest.length >= NONCE) {
      decipher = createDecipheriv(ALGORITHM, bytes, rest.subarray(0, NONCE));
      rest = rest.subarray(NONCE);
    }
    // the last bytes are the tag, and only the end tells which ones are the last
    if (decipher && rest.length > TAG) {
      yield decipher.update(rest.subarray(0, -TAG));
      rest = rest.subarray(-TAG);
    }
  }
  if (!decipher || rest.length < TAG) throw new Error('it is shorter than an encrypted object can be');
  decipher.setAuthTag(rest);
  decipher.final();
}

/** A chunk of the tar stream as the store keeps it: one zstd frame, encrypted when there is a key. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { constants, createZstdCompress, createZstdDecompress } from 'node:zlib';
import { decrypted, encrypted, type Key } from './encryption.ts';
import type { StoredChunk } from './manifest.ts';

type Chunks = AsyncIterable<Uint8Array>;

/** Bytes that come out of zlib at once. Measured: less takes more time, and more takes only more memory. */
const CHUNK = 1 << 17;
/** Measured: level 3 takes twice the time for 3 % less. Worker threads of zstd break the stream. */
const LEVEL = { [constants.ZSTD_c_compressionLevel]: 1 };

/** Counts and hashes what goes through. */
export class Meter {
  readonly #hash = createHash('sha256');
  #bytes = 0;

  async *through(chunks: Chunks): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#hash.update(chunk);
      this.#bytes += chunk.length;
      yield chunk;
    }
  }

  /** To be called once, at the end. */
  result(): Omit<StoredChunk, 'key'> {
    return { bytes: this.#bytes, sha256: this.#hash.digest('hex') };
  }
}

export function toStored(plain: Chunks, key: Key | undefined): Chunks {
  const frame = pipeline(plain, createZstdCompress({ params: LEVEL, chunkSize: CHUNK }), ignore);
  return key ? encrypted(key, frame) : frame;
}

/** Throws at the end when the object is not the one that was stored, or earlier when it cannot be read at all. */
export async function* fromStored(
  stored: Chunks,
  expected: StoredChunk,
  key: Key | undefined,
): AsyncGenerator<Uint8Array> {
  const meter = new Meter();
  const frame = meter.through(stored);
  yield* pipeline(key ? decrypted(key, frame) : frame, createZstdDecompress({ chunkSize: CHUNK }), ignore);
  const { bytes, sha256 } = meter.result();
  if (bytes !== expected.bytes) throw new Error(`it has ${bytes} bytes, not ${expected.bytes}`);
  if (sha256 !== expected.sha256) throw new Error('its SHA-256 is not the one in the manifest');
}

/** Whoever reads the last stream of a pipeline gets its error. */
const ignore = (): void => undefined;

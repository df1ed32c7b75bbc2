/** Converts data to and from its stored form: one zstd frame for each object, encrypted if there is a key. */
import { createHash } from 'node:crypto';
import { pipeline } from 'node:stream';
import { constants, createZstdCompress, createZstdDecompress } from 'node:zlib';
import { decrypted, encrypted, type Key } from './encryption.ts';
import type { StoredChunk } from './manifest.ts';

type Chunks = AsyncIterable<Uint8Array>;

/**
 * The size of zlib's output buffer in bytes. In measurements, a smaller one was slower and a larger one only
 * used more memory.
 */
const ZLIB_BUFFER_BYTES = 1 << 17;
/**
 * The zstd compression level. In measurements, level 3 took twice as long for 3 % less output. zstd's worker
 * threads are not used, because they break the stream.
 */
const LEVEL = { [constants.ZSTD_c_compressionLevel]: 1 };

/** Computes the size and SHA-256 of a stream that passes through it. */
export class SizeAndHashMeter {
  readonly #hash = createHash('sha256');
  #bytes = 0;

  async *through(chunks: Chunks): AsyncGenerator<Uint8Array> {
    for await (const chunk of chunks) {
      this.#hash.update(chunk);
      this.#bytes += chunk.length;
      yield chunk;
    }
  }

  /** Returns the size and hash. Call it once, after the stream has ended. */
  result(): Omit<StoredChunk, 'key'> {
    return { bytes: this.#bytes, sha256: this.#hash.digest('hex') };
  }
}

export function encodeChunk(plain: Chunks, key: Key | undefined): Chunks {
  const frame = pipeline(plain, createZstdCompress({ params: LEVEL, chunkSize: ZLIB_BUFFER_BYTES }), ignore);
  return key ? encrypted(key, frame) : frame;
}

/**
 * Decrypts and decompresses a stored object. Throws at the end if its size or hash differs from `expected`,
 * or earlier if it cannot be decoded.
 */
export async function* decodeChunk(
  stored: Chunks,
  expected: StoredChunk,
  key: Key | undefined,
): AsyncGenerator<Uint8Array> {
  const meter = new SizeAndHashMeter();
  const frame = meter.through(stored);
  yield* pipeline(
    key ? decrypted(key, frame) : frame,
    createZstdDecompress({ chunkSize: ZLIB_BUFFER_BYTES }),
    ignore,
  );
  const { bytes, sha256 } = meter.result();
  if (bytes !== expected.bytes) throw new Error(`it has ${bytes} bytes, not ${expected.bytes}`);
  if (sha256 !== expected.sha256) throw new Error('its SHA-256 is not the one in the manifest');
}

/** An empty callback for `pipeline`. The reader of the pipeline's last stream receives any error. */
const ignore = (): void => undefined;

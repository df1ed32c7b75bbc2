/**
 * Decompresses consecutive zstd frames synchronously, with one context and one output buffer.
 *
 * Each compressed transaction is a frame of its own. Node's public API needs a new context or a round trip to
 * the thread pool for each frame, which costs far more than a small transaction's decompression. This file
 * therefore calls the stream's private handle, as `zstdDecompressSync` does. The image pins Node's version.
 */
import { constants, createZstdDecompress, type ZstdDecompress } from 'node:zlib';
import { damaged } from './event-splitter.ts';

type Range = [buffer: Buffer, offset: number, length: number];

interface PrivateFields {
  readonly _handle: { writeSync(flush: number, ...inputAndOutput: [...Range, ...Range]): void };
  /** The unused bytes of the output and of the input after the last write. */
  readonly _writeState: { readonly 0: number; readonly 1: number };
}

export class ZstdFrameDecoder {
  // An error destroys the stream at once, which `write` notices, so the later event can be ignored.
  readonly #stream = createZstdDecompress().on('error', () => undefined) as ZstdDecompress & PrivateFields;
  readonly #output = Buffer.allocUnsafe(128 * 1024);

  /** Decompresses any part of a frame. The buffer that `onOutput` gets is valid only during the call. */
  write(input: Buffer, onOutput: (piece: Buffer) => void): void {
    const { _handle: handle, _writeState: unused } = this.#stream;
    const output = this.#output;
    let left = input.length;
    do {
      handle.writeSync(constants.ZSTD_e_continue, input, input.length - left, left, output, 0, output.length);
      const isStuck = left > 0 && unused[1] === left && unused[0] === output.length;
      if (this.#stream.destroyed || isStuck) throw damaged('a transaction cannot be decompressed');
      left = unused[1];
      onOutput(output.subarray(0, output.length - unused[0]));
    } while (left > 0 || unused[0] === 0);
  }

  close(): void {
    this.#stream.destroy();
  }
}

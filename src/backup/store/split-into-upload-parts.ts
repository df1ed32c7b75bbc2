/**
 * Splits a stream into upload parts of equal size, as some stores require. It uses only one or two buffers,
 * however long the stream is.
 */

export interface Part {
  /**
   * The part's data, in a reused buffer. With one buffer the next part overwrites it, and with two the part
   * after that.
   */
  readonly bytes: Uint8Array;
  readonly last: boolean;
}

/**
 * Yields at least one part. Only the last part may be shorter than `size`, and it is empty only if the stream
 * is.
 */
export async function* partsOf(
  body: AsyncIterable<Uint8Array>,
  size: number,
  buffers: 1 | 2,
): AsyncGenerator<Part> {
  // The buffers are not zeroed, so the kernel allocates only the pages that are written.
  let filling = Buffer.allocUnsafeSlow(size);
  let other = buffers === 1 ? filling : Buffer.allocUnsafeSlow(size);
  let filled = 0;
  for await (const chunk of body) {
    for (let taken = 0; taken < chunk.length;) {
      if (filled === size) {
        yield { bytes: filling, last: false };
        const sent = filling;
        filling = other;
        other = sent;
        filled = 0;
      }
      const piece = chunk.subarray(taken, taken + size - filled);
      filling.set(piece, filled);
      filled += piece.length;
      taken += piece.length;
    }
  }
  yield { bytes: filling.subarray(0, filled), last: true };
}

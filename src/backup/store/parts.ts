/** Cuts a stream into pieces of the same size, as some stores want them. One or two buffers are all the memory that it takes, whatever the stream. */

export interface Part {
  /** Overwritten when as many parts more are asked for as there are buffers. */
  readonly bytes: Uint8Array;
  readonly last: boolean;
}

/** Gives one part at least. Only the last one may be shorter, and it is empty only when the stream is. */
export async function* partsOf(
  body: AsyncIterable<Uint8Array>,
  size: number,
  buffers: 1 | 2,
): AsyncGenerator<Part> {
  // not initialised: the kernel gives memory only for what is written
  let filling = Buffer.allocUnsafeSlow(size);
  let other = buffers === 1 ? filling : Buffer.allocUnsafeSlow(size);
  let filled = 0;
  for await (const chunk of body) {
    for (let taken = 0; taken < chunk.length; ) {
      if (filled === size) {
        yield { bytes: filling, last: false };
        [filling, other, filled] = [other, filling, 0];
      }
      const piece = chunk.subarray(taken, taken + size - filled);
      filling.set(piece, filled);
      filled += piece.length;
      taken += piece.length;
    }
  }
  yield { bytes: filling.subarray(0, filled), last: true };
}

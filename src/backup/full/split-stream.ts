/** Splits a stream into consecutive streams of a fixed size, without buffering them. */

/**
 * Yields chunks of `size` bytes; the last one may be shorter. The caller must read each chunk to its end
 * before it requests the next.
 */
export async function* splitStream(
  source: AsyncIterable<Uint8Array>,
  size: number,
): AsyncGenerator<AsyncIterable<Uint8Array>> {
  const chunks = source[Symbol.asyncIterator]();
  let rest: Uint8Array | undefined;
  const more = async (): Promise<boolean> => {
    while (!rest?.length) {
      const { done, value } = await chunks.next();
      if (done) return false;
      rest = value;
    }
    return true;
  };
  async function* chunk(): AsyncGenerator<Uint8Array> {
    for (let room = size; room > 0 && (await more());) {
      const part = (rest ?? EMPTY).subarray(0, room);
      rest = rest?.subarray(part.length);
      room -= part.length;
      yield part;
    }
  }
  try {
    while (await more()) yield chunk();
  } finally {
    await chunks.return?.();
  }
}

const EMPTY = new Uint8Array();

/** Cuts a stream into chunks, without holding more of it than one chunk. */

/** Each chunk has `size` bytes, the last one may be shorter. A chunk must be read to its end before the next one is asked for. */
export async function* cut(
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
    for (let room = size; room > 0 && (await more()); ) {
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

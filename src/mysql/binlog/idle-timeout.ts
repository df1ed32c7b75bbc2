/**
 * Reads a socket with an idle timeout, to detect a member that has vanished or hangs. The operating system
 * alone would wait for hours.
 */
import type { Duplex } from 'node:stream';
import { countReadBytes } from '../../util/collect-buffers.ts';

/**
 * Yields the chunks that arrive on the socket, and destroys the socket if a read waits longer than
 * `timeoutMs`. The time that the caller spends on a chunk does not count.
 */
export async function* readWithIdleTimeout(socket: Duplex, timeoutMs: number): AsyncGenerator<Buffer> {
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const giveUp = () => void socket.destroy(new Error(`nothing was heard for ${timeoutMs / 1_000} s`));
  for (;;) {
    const timer = setTimeout(giveUp, timeoutMs);
    const { done, value } = await chunks.next().finally(() => clearTimeout(timer));
    if (done) return;
    countReadBytes(value.length);
    yield value;
  }
}

/** Gives up a member that has vanished or hangs. The system itself would wait for hours. */
import type { Duplex } from 'node:stream';

/**
 * What arrives on the socket. Destroys it when nothing has arrived for `silence` milliseconds. Only the time counts in which somebody waits for the
 * member, and not the time that the reader takes.
 */
export async function* spokenOn(socket: Duplex, silence: number): AsyncGenerator<Buffer> {
  const chunks: AsyncIterator<Buffer> = socket[Symbol.asyncIterator]();
  const giveUp = () => void socket.destroy(new Error(`nothing was heard for ${silence / 1_000} s`));
  for (;;) {
    const timer = setTimeout(giveUp, silence);
    const { done, value } = await chunks.next().finally(() => clearTimeout(timer));
    if (done) return;
    yield value;
  }
}

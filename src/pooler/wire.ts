/** A socket that is read on demand: it stops reading once a little has gathered, so memory stays bounded. */
import type { Socket } from 'node:net';
import { EMPTY, ProtocolError, packet } from './protocol/bytes.ts';
import { HEADER_BYTES } from './protocol/constants.ts';

/** Bytes of a command that are read before it has a server connection. The rest is streamed. */
export const HEAD_BYTES = 32 * 1024;

export class Closed extends Error {
  override readonly name = 'Closed';
}

export class Wire {
  unread: Buffer = EMPTY;
  /** Of the next packet that `send` writes. */
  sequence = 0;
  /** Why nothing more will come. */
  ended: Closed | undefined;
  #socket: Socket;
  #wake: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;
  #cause: unknown;
  readonly #onClose: () => void;

  constructor(socket: Socket, onClose: () => void) {
    this.#onClose = onClose;
    this.#socket = this.#listenTo(socket);
  }

  /** Goes on with TLS. The peer's first bytes of it may have been read already. */
  secure<Secure extends Socket>(wrap: (socket: Socket) => Secure): Secure {
    const plain = this.#socket.pause().off('data', this.#received).off('close', this.#closed);
    if (this.unread.length > 0) plain.unshift(this.take(this.unread.length));
    const secure = wrap(plain);
    this.#socket = this.#listenTo(secure);
    return secure;
  }

  /** Resolves when more bytes have come. */
  async more(): Promise<void> {
    const known = this.unread.length;
    if (!this.ended) {
      if (this.#socket.isPaused()) this.#socket.resume();
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    if (this.unread.length <= known) throw this.ended ?? new Closed('the connection has ended');
  }

  take(count: number): Buffer {
    const taken = this.unread.subarray(0, count);
    this.unread = count < this.unread.length ? this.unread.subarray(count) : EMPTY;
    return taken;
  }

  /** The payload of one packet. */
  async read(mostBytes: number): Promise<Buffer> {
    while (this.unread.length < HEADER_BYTES) await this.more();
    const length = this.unread.readUIntLE(0, 3);
    if (length > mostBytes) throw new ProtocolError(`a packet has more than ${mostBytes} bytes`);
    while (this.unread.length < HEADER_BYTES + length) await this.more();
    this.sequence = (this.unread[3] ?? 0) + 1;
    return this.take(HEADER_BYTES + length).subarray(HEADER_BYTES);
  }

  send(payload: Buffer): void {
    this.write(packet(this.sequence++, payload));
  }

  write(bytes: Buffer): void {
    if (this.#socket.writable) this.#socket.write(bytes);
  }

  get isFull(): boolean {
    return this.#socket.writableNeedDrain;
  }

  /** Waits for a peer that reads slowly, and gives it up after the timeout. */
  async drained(timeoutMs: number): Promise<void> {
    const timer = setTimeout(() => this.destroy(), Math.min(timeoutMs, 2 ** 31 - 1));
    if (this.isFull && !this.ended)
      await new Promise<void>((resolve) => {
        this.#wakeWriter = resolve;
      });
    clearTimeout(timer);
    if (this.ended) throw this.ended;
  }

  /** Sends what was written, and reads nothing more. The peer has this long to close its side. */
  end(timeoutMs?: number): void {
    this.#stop();
    this.#socket.end().resume();
    if (timeoutMs === undefined || this.#socket.destroyed) return;
    const timer = setTimeout(() => this.destroy(), timeoutMs).unref();
    this.#socket.once('close', () => clearTimeout(timer));
  }

  destroy(): void {
    this.#socket.destroy();
  }

  #listenTo(socket: Socket): Socket {
    return socket
      .on('data', this.#received)
      .on('drain', () => this.#wakeWriter?.())
      .on('error', (error) => {
        this.#cause = error;
        socket.destroy();
      })
      .on('close', this.#closed);
  }

  readonly #received = (bytes: Buffer): void => {
    // nobody wants the rest of a result
    if (this.ended) return void (bytes.length > HEAD_BYTES / 4 && this.destroy());
    this.unread = this.unread.length > 0 ? Buffer.concat([this.unread, bytes]) : bytes;
    const wake = this.#wake;
    this.#wake = undefined;
    if (wake) wake();
    else if (this.unread.length >= HEAD_BYTES) this.#socket.pause();
  };

  readonly #closed = (): void => {
    this.#stop();
    this.#onClose();
  };

  #stop(): void {
    this.ended ??= new Closed(
      this.#cause instanceof Error ? this.#cause.message : 'the connection has ended',
      {
        cause: this.#cause,
      },
    );
    this.#wake?.();
    this.#wakeWriter?.();
  }
}

/**
 * Wraps a socket for reading and writing MySQL packets. It pauses the socket once a small amount is buffered,
 * so that memory use stays bounded.
 */
import type { Socket } from 'node:net';
import { countReadBytes } from '../util/collect-buffers.ts';
import { EMPTY, ProtocolError, packet } from './protocol/bytes.ts';
import { HEADER_BYTES } from './protocol/constants.ts';

/**
 * The maximum number of bytes of a command that are read before the client gets a server connection. The rest
 * is streamed.
 */
export const HEAD_BYTES = 32 * 1024;

export class Closed extends Error {
  override readonly name = 'Closed';
}

export class PacketSocket {
  unread: Buffer = EMPTY;
  /** The sequence id of the next packet that `send` writes. */
  sequence = 0;
  /** The reason why the connection has ended, or undefined while it is open. */
  ended: Closed | undefined;
  /** Called when the peer closes its sending side. It may still read, or it may have died. */
  onHalfClose: (() => void) | undefined;
  isPeerHalfClosed = false;
  #isHalfClosed = false;
  #halfCloseTarget: PacketSocket | undefined;
  readonly #tcp: Socket;
  #socket: Socket;
  #wake: (() => void) | undefined;
  #wakeWriter: (() => void) | undefined;
  #cause: unknown;
  readonly #onClose: () => void;

  constructor(socket: Socket, onClose: () => void) {
    this.#onClose = onClose;
    this.#tcp = socket;
    this.#socket = this.#listenTo(socket);
  }

  /**
   * Upgrades the socket to TLS. Buffered bytes are pushed back first, because they may be the start of the
   * peer's TLS handshake.
   */
  secure<Secure extends Socket>(wrap: (socket: Socket) => Secure): Secure {
    const plain = this.#socket.pause().off('data', this.#received).off('close', this.#closed);
    if (this.unread.length > 0) plain.unshift(this.take(this.unread.length));
    const secure = wrap(plain);
    this.#socket = this.#listenTo(secure);
    return secure;
  }

  /** Waits until more bytes are in `unread`. Throws Closed if the connection ends first. */
  async more(): Promise<void> {
    const known = this.unread.length;
    if (!this.ended && !this.isPeerHalfClosed) {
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

  /** Reads one whole packet and returns its payload. Throws ProtocolError if it exceeds the size limit. */
  async read(maxBytes: number): Promise<Buffer> {
    while (this.unread.length < HEADER_BYTES) await this.more();
    const length = this.unread.readUIntLE(0, 3);
    if (length > maxBytes) throw new ProtocolError(`a packet has more than ${maxBytes} bytes`);
    while (this.unread.length < HEADER_BYTES + length) await this.more();
    this.sequence = (this.unread[3] ?? 0) + 1;
    return this.take(HEADER_BYTES + length).subarray(HEADER_BYTES);
  }

  send(payload: Buffer): void {
    this.write(packet(this.sequence++, payload));
  }

  write(bytes: Buffer): void {
    if (this.#socket.writable && !this.#isHalfClosed) this.#socket.write(bytes);
  }

  get isFull(): boolean {
    return this.#socket.writableNeedDrain;
  }

  /**
   * Waits until the write buffer has drained. If the peer reads too slowly for the timeout, destroys the
   * connection and throws.
   */
  async drained(timeoutMs: number): Promise<void> {
    const timer = setTimeout(() => this.destroy(), Math.min(timeoutMs, 2 ** 31 - 1));
    if (this.isFull && !this.ended)
      await new Promise<void>((resolve) => {
        this.#wakeWriter = resolve;
      });
    clearTimeout(timer);
    if (this.ended) throw this.ended;
  }

  /**
   * Flushes pending writes, closes this side of the connection and discards further input. The socket is
   * destroyed if the peer has not closed its side within `timeoutMs`.
   */
  end(timeoutMs: number): void {
    this.#socket.end();
    this.discardUntilClosed(timeoutMs);
  }

  /**
   * Flushes pending writes and closes the sending side of the TCP connection, without the closing message of
   * TLS. A MySQL server that waits for a lock takes any unread bytes as a sign that its client is alive.
   */
  closeSendingSide(): void {
    if (this.#socket.writable && !this.#isHalfClosed) this.#socket.write(EMPTY, () => this.#tcp.end());
    this.#isHalfClosed = true;
  }

  /**
   * Closes the sending side of `target` as soon as the peer has closed its own and has no input left. Pass
   * undefined to cancel that.
   */
  passHalfCloseTo(target: PacketSocket | undefined): void {
    this.#halfCloseTarget = target;
    if (this.isPeerHalfClosed && this.unread.length === 0) target?.closeSendingSide();
  }

  /** Discards further input, and destroys the socket if the peer has not closed it within `timeoutMs`. */
  discardUntilClosed(timeoutMs: number | undefined): void {
    this.#stop();
    this.#socket.resume();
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
      .on('end', this.#peerHalfClosed)
      .on('drain', () => this.#wakeWriter?.())
      .on('error', (error) => {
        this.#cause = error;
        // Keep what a paused socket has buffered. A server answers `closeSendingSide` with a TLS alert, which
        // arrives right behind its last response. A failed socket emits no data, but still returns it.
        socket.off('data', this.#received);
        for (let bytes = socket.read(); bytes !== null; bytes = socket.read()) this.#received(bytes);
        socket.destroy();
      })
      .on('close', this.#closed);
  }

  readonly #received = (bytes: Buffer): void => {
    countReadBytes(bytes.length);
    // Discard input after the end. A large chunk is the rest of an unwanted result, so destroy the socket
    // instead of reading it all.
    if (this.ended) return void (bytes.length > HEAD_BYTES / 4 && this.destroy());
    this.unread = this.unread.length > 0 ? Buffer.concat([this.unread, bytes]) : bytes;
    const wake = this.#wake;
    this.#wake = undefined;
    if (wake) wake();
    else if (this.unread.length >= HEAD_BYTES) this.#socket.pause();
  };

  readonly #peerHalfClosed = (): void => {
    // Any other socket is about to close, and reports that.
    if (!this.#socket.allowHalfOpen) return;
    this.isPeerHalfClosed = true;
    this.#wake?.();
    this.passHalfCloseTo(this.#halfCloseTarget);
    this.onHalfClose?.();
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

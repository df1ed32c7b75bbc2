/**
 * A streaming parser for the server's response to one command. It forwards rows in chunks of any size, and
 * parses only the small packets around them.
 */
import { packet, Reader } from './bytes.ts';
import { CLIENT, FIRST_BYTE, FULL_PACKET_BYTES, HEADER_BYTES, STATUS } from './constants.ts';
import {
  type Ok,
  okPayload,
  parseEof,
  parseError,
  parseOk,
  type ResultEndPacket,
  type SqlError,
} from './ok-error-and-row-packets.ts';

/**
 * The kind of response that a command gets. `result` is an OK packet or a result set, `rows` is a series of
 * packets up to an EOF, `prepared` is the response to COM_STMT_PREPARE, and `text` is a single packet.
 */
export type ResponseKind = 'result' | 'rows' | 'prepared' | 'text';
type Phase = ResponseKind | 'columns' | 'columns-end' | 'definitions' | 'done';

export interface Listener {
  /** Called with the OK or EOF packet that ends each statement of the command. */
  ended?(ending: ResultEndPacket): void;
  /** Returns the OK packet to send to the client. Returning `ok` itself forwards the packet unchanged. */
  shown?(ok: Ok): Ok;
  /**
   * Called with the server's id of a newly prepared statement. Returns the id to send to the client instead.
   */
  prepared?(id: number, parameters: number): number;
  /** If set, this value replaces the warning count in the response. */
  readonly warnings?: number | undefined;
  /** Returns the error to relay in place of the server's, if any. */
  replaceError?(error: SqlError): SqlError | undefined;
  /** Called with each row. If this callback is set, rows are buffered whole instead of streamed. */
  row?(payload: Buffer): void;
}

export class ResponseStreamParser {
  error: SqlError | undefined;
  /** The server status flags after the last statement that succeeded. */
  status = 0;
  warnings = 0;
  /** True if any statement of the command had warnings, whereas `warnings` counts those of the last. */
  hadWarnings = false;
  hasRows = false;
  /** The number of results that have ended without an error. */
  results = 0;
  /**
   * True while the server waits for the file of LOAD DATA LOCAL. The caller resets it after relaying the
   * file.
   */
  awaitsFile = false;
  readonly #listener: Listener;
  readonly #hasEof: boolean;
  #phase: Phase;
  #rowCount: number | undefined;
  #definitions = 0;
  /** The number of bytes of the current packet that remain to be forwarded without parsing. */
  #passing = 0;
  /** True if the current packet has the maximum length, so the next packet continues it. */
  #isContinued = false;
  /**
   * True while reading a result set of OUT parameters. An OK packet follows that result set, although its
   * closing EOF packet does not announce more results.
   */
  #hasOutParameters = false;

  constructor(shape: ResponseKind, capabilities: number, listener: Listener) {
    this.#phase = shape;
    this.#hasEof = !(capabilities & CLIENT.DEPRECATE_EOF);
    this.#listener = listener;
  }

  /** The value of ROW_COUNT() after the command, or undefined if the command leaves it as it was. */
  get rowCount(): number | undefined {
    return this.error ? -1 : this.#rowCount;
  }

  get isDone(): boolean {
    return this.#phase === 'done' && this.#passing === 0;
  }

  /**
   * Parses bytes from the server, and appends the output for the client to `out`. Returns the number of bytes
   * consumed; the caller must pass the rest again with more data.
   */
  feed(bytes: Buffer, out: Buffer[]): number {
    let from = 0;
    let at = 0;
    while (at < bytes.length && !this.isDone && !this.awaitsFile) {
      const passed = Math.min(this.#passing, bytes.length - at);
      this.#passing -= passed;
      const used = passed || this.#next(bytes, at);
      if (used === 0) break;
      if (typeof used === 'number') at += used;
      else {
        out.push(bytes.subarray(from, at), used);
        at += HEADER_BYTES + bytes.readUIntLE(at, 3);
        from = at;
      }
    }
    if (at > from) out.push(bytes.subarray(from, at));
    return at;
  }

  /**
   * Handles the packet at offset `at`. Returns the number of bytes to forward unchanged, a replacement
   * packet, or 0 if more data is needed.
   */
  #next(bytes: Buffer, at: number): number | Buffer {
    const start = at + HEADER_BYTES;
    if (start > bytes.length) return 0;
    const length = bytes.readUIntLE(at, 3);
    if (length > 0 && start === bytes.length) return 0;
    if (this.#isContinued || this.#letsPass(bytes[start], length)) {
      this.#passing = length;
      this.#isContinued = length === FULL_PACKET_BYTES;
      return HEADER_BYTES;
    }
    if (start + length > bytes.length) return 0;
    const replaced = this.#read(bytes.subarray(start, start + length));
    return replaced ? packet(bytes[at + 3] ?? 0, replaced) : HEADER_BYTES + length;
  }

  /**
   * True if the packet is a row or a definition that can be forwarded without parsing. It also counts the
   * column and parameter definitions, and advances the phase after the last one.
   */
  #letsPass(first: number | undefined, length: number): boolean {
    if (first === FIRST_BYTE.ERROR) return false;
    if (this.#phase === 'rows')
      return length === FULL_PACKET_BYTES || (first !== FIRST_BYTE.EOF && !this.#listener.row);
    if (this.#phase !== 'columns' && this.#phase !== 'definitions') return false;
    this.#definitions -= 1;
    if (this.#definitions > 0) return true;
    if (this.#phase === 'definitions') this.#phase = 'done';
    else this.#phase = this.#hasEof ? 'columns-end' : 'rows';
    return true;
  }

  #read(payload: Buffer): Buffer | undefined {
    if (payload[0] === FIRST_BYTE.ERROR) return this.#fail(parseError(payload));
    if (this.#phase === 'text') this.#phase = 'done';
    else if (this.#phase === 'result') return this.#begin(payload);
    else if (this.#phase === 'prepared') return this.#prepared(payload);
    else if (this.#phase === 'columns-end') this.#afterColumns(parseEof(payload));
    else if (payload[0] !== FIRST_BYTE.EOF) this.#listener.row?.(payload);
    else if (this.#hasEof) this.#end(parseEof(this.#recounted(payload, 1)));
    else return this.#ok(payload);
    return undefined;
  }

  #fail(error: SqlError): Buffer | undefined {
    this.error = error;
    this.#phase = 'done';
    return this.#listener.replaceError?.(error)?.payload;
  }

  #begin(payload: Buffer): Buffer | undefined {
    if (payload[0] === FIRST_BYTE.OK) return this.#ok(payload);
    if (payload[0] === FIRST_BYTE.FILE) this.awaitsFile = true;
    else {
      this.#definitions = new Reader(payload).length();
      this.#phase = 'columns';
      this.hasRows = true;
    }
    return undefined;
  }

  /**
   * Handles the EOF packet after the column definitions. If a cursor was opened, the result ends here,
   * because its rows are sent only when fetched.
   */
  #afterColumns(ending: ResultEndPacket): void {
    this.#hasOutParameters = (ending.status & STATUS.OUT_PARAMETERS) !== 0;
    if (ending.status & STATUS.CURSOR_EXISTS) this.#end(ending);
    else this.#phase = 'rows';
  }

  #ok(payload: Buffer): Buffer | undefined {
    const ok = parseOk(
      this.#listener.warnings === undefined
        ? payload
        : this.#recounted(payload, parseOk(payload).head.length + 2),
    );
    this.#end(ok);
    if (payload[0] === FIRST_BYTE.OK) this.#rowCount = new Reader(payload, 1).length();
    const shown = this.#listener.shown?.(ok) ?? ok;
    return shown === ok ? undefined : okPayload(shown);
  }

  #recounted(payload: Buffer, at: number): Buffer {
    if (this.#listener.warnings !== undefined) payload.writeUInt16LE(this.#listener.warnings, at);
    return payload;
  }

  #end(ending: ResultEndPacket): void {
    this.status = ending.status;
    this.warnings = ending.warnings;
    this.hadWarnings ||= ending.warnings > 0;
    this.results += 1;
    this.#rowCount = -1;
    this.#phase = ending.status & STATUS.MORE_RESULTS || this.#hasOutParameters ? 'result' : 'done';
    this.#hasOutParameters = false;
    this.#listener.ended?.(ending);
  }

  #prepared(payload: Buffer): Buffer {
    const reader = new Reader(payload, 1);
    const id = reader.int(4);
    const columns = reader.int(2);
    const parameters = reader.int(2);
    reader.bytes(1);
    this.warnings = reader.int(2);
    const eofs = this.#hasEof ? Math.sign(columns) + Math.sign(parameters) : 0;
    this.#definitions = columns + parameters + eofs;
    this.#phase = this.#definitions > 0 ? 'definitions' : 'done';
    const replaced = Buffer.from(payload);
    replaced.writeUInt32LE(this.#listener.prepared?.(id, parameters) ?? id, 1);
    return replaced;
  }
}

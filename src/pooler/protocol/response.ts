/** Follows the server's response to one command. Rows pass in pieces of any size; only small packets are read. */
import { packet, Reader } from './bytes.ts';
import { CLIENT, FIRST, FULL_PACKET_BYTES, HEADER_BYTES, STATUS } from './constants.ts';
import { type Ending, type Ok, okPayload, parseEof, parseError, parseOk, type SqlError } from './replies.ts';

/** What a response begins with. `rows` go on until an EOF, and `text` is one packet. */
export type Shape = 'result' | 'rows' | 'prepared' | 'text';
type Phase = Shape | 'columns' | 'columns-end' | 'definitions' | 'done';

export interface Listener {
  /** After each statement of the command. */
  ended?(ending: Ending): void;
  /** Returns the OK packet that the client is to see: `ok` itself, if it may pass. */
  shown?(ok: Ok): Ok;
  /** Returns the id by which the client is to know the statement. */
  prepared?(id: number, parameters: number): number;
  /** Replaces the number of warnings. */
  readonly warnings?: number | undefined;
  /** With this, rows are read whole. */
  row?(payload: Buffer): void;
}

export class Response {
  error: SqlError | undefined;
  /** Of the last statement that has succeeded. */
  status = 0;
  warnings = 0;
  hasRows = false;
  /** The server waits for the file of LOAD DATA LOCAL. Whoever has sent that clears it. */
  awaitsFile = false;
  readonly #listener: Listener;
  readonly #hasEof: boolean;
  #phase: Phase;
  #definitions = 0;
  /** Bytes of the current packet that are still to pass, and whether the next packet continues it. */
  #passing = 0;
  #isContinued = false;
  /** An OK follows the row of OUT parameters, but an old-style EOF behind that row does not say so. */
  #hasOutParameters = false;

  constructor(shape: Shape, capabilities: number, listener: Listener) {
    this.#phase = shape;
    this.#hasEof = !(capabilities & CLIENT.DEPRECATE_EOF);
    this.#listener = listener;
  }

  get isDone(): boolean {
    return this.#phase === 'done' && this.#passing === 0;
  }

  /** Adds what the client is to get to `out`, and returns how many bytes it has used. The rest must come again. */
  feed(bytes: Buffer, out: Buffer[]): number {
    let [from, at] = [0, 0];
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

  /** For the packet at `at`: the number of bytes that pass, or the packet that replaces it. */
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

  /** Counts a definition that passes. */
  #letsPass(first: number | undefined, length: number): boolean {
    if (first === FIRST.ERROR) return false;
    if (this.#phase === 'rows')
      return length === FULL_PACKET_BYTES || (first !== FIRST.EOF && !this.#listener.row);
    if (this.#phase !== 'columns' && this.#phase !== 'definitions') return false;
    this.#definitions -= 1;
    if (this.#definitions > 0) return true;
    if (this.#phase === 'definitions') this.#phase = 'done';
    else this.#phase = this.#hasEof ? 'columns-end' : 'rows';
    return true;
  }

  #read(payload: Buffer): Buffer | undefined {
    if (payload[0] === FIRST.ERROR) this.error = parseError(payload);
    if (this.error || this.#phase === 'text') this.#phase = 'done';
    else if (this.#phase === 'result') return this.#begin(payload);
    else if (this.#phase === 'prepared') return this.#prepared(payload);
    else if (this.#phase === 'columns-end') this.#afterColumns(parseEof(payload));
    else if (payload[0] !== FIRST.EOF) this.#listener.row?.(payload);
    else if (this.#hasEof) this.#end(parseEof(this.#recounted(payload, 1)));
    else return this.#ok(payload);
    return undefined;
  }

  #begin(payload: Buffer): Buffer | undefined {
    if (payload[0] === FIRST.OK) return this.#ok(payload);
    if (payload[0] === FIRST.FILE) this.awaitsFile = true;
    else {
      this.#definitions = new Reader(payload).length();
      this.#phase = 'columns';
      this.hasRows = true;
    }
    return undefined;
  }

  /** The rows of a cursor come only when they are fetched. */
  #afterColumns(ending: Ending): void {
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
    const shown = this.#listener.shown?.(ok) ?? ok;
    return shown === ok ? undefined : okPayload(shown);
  }

  #recounted(payload: Buffer, at: number): Buffer {
    if (this.#listener.warnings !== undefined) payload.writeUInt16LE(this.#listener.warnings, at);
    return payload;
  }

  #end(ending: Ending): void {
    this.status = ending.status;
    this.warnings = ending.warnings;
    this.#phase = ending.status & STATUS.MORE_RESULTS || this.#hasOutParameters ? 'result' : 'done';
    this.#hasOutParameters = false;
    this.#listener.ended?.(ending);
  }

  #prepared(payload: Buffer): Buffer {
    const reader = new Reader(payload, 1);
    const [id, columns, parameters] = [reader.int(4), reader.int(2), reader.int(2)];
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

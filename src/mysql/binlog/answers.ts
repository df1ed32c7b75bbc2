/**
 * Takes the events out of what a server answers to a dump. The driver would put each event together first, and a row may have a gigabyte.
 * Source of the format: MySQL's documentation of its protocol, "MySQL Packets" and "COM_BINLOG_DUMP_GTID".
 */

/** A packet begins with its length (3 bytes) and its number (1). One of this length goes on in the next one. */
const FULL = 0xffffff;
const FRAME = 4;
/** The first byte of an answer. An event follows the first of these. */
const EVENT = 0x00;
const END = 0xfe;
/** Bytes of a packet without an event, which is held until it is whole. */
const MOST_PACKET_BYTES = 64 * 1024;

/** What the server has refused, with the number that mysql2 would give it. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly errno: number;

  /** `packet`: 0xff, number (2 bytes), `#` and five letters of the SQL state, text. */
  constructor(packet: Buffer) {
    super(packet.toString('utf8', 9));
    this.errno = packet.readUInt16LE(1);
  }
}

/**
 * The events, one after the other, up to the end that the server tells. Throws Refused, or when the server falls silent before. Reuses the chunks
 * that it gets.
 */
export async function* eventsIn(answers: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held: Buffer = Buffer.alloc(0);
  /** Bytes of the current packet that are still to come. */
  let ahead = 0;
  let goesOn = false;
  for await (const chunk of answers) {
    const data = held.length > 0 ? Buffer.concat([held, chunk]) : chunk;
    // the events move together over the frames between them
    let from = 0;
    let to = 0;
    for (;;) {
      const step = Math.min(ahead, data.length - from);
      if (to < from) data.copyWithin(to, from, from + step);
      from += step;
      to += step;
      ahead -= step;
      if (data.length <= from + FRAME) break;
      const length = data.readUIntLE(from, 3);
      if (goesOn) {
        from += FRAME;
        ahead = length;
      } else if (data[from + FRAME] === EVENT) {
        from += FRAME + 1;
        if (length === 0) throw new Error('it has sent an empty packet');
        ahead = length - 1;
      } else {
        if (length > MOST_PACKET_BYTES)
          throw new Error(`its error message exceeds ${MOST_PACKET_BYTES / 1024} KiB`);
        const end = from + FRAME + length;
        if (data.length < end) break;
        if (to > 0) yield data.subarray(0, to);
        if (data[from + FRAME] === END) return;
        throw new Refused(data.subarray(from + FRAME, end));
      }
      goesOn = length === FULL;
    }
    held = data.subarray(from);
    if (to > 0) yield data.subarray(0, to);
  }
  throw new Error('the connection was cut');
}

/**
 * Extracts the binlog events from the packets that a server sends in response to a binlog dump request. The
 * driver is bypassed because it would buffer each event whole, and a row can be a gigabyte long.
 *
 * The format is in MySQL's protocol documentation, under "MySQL Packets" and "COM_BINLOG_DUMP_GTID".
 */

/**
 * The maximum payload length of a packet. A payload of this length continues in the next packet. Each packet
 * begins with a header that holds its length (3 bytes) and its sequence number (1 byte).
 */
const MAX_PAYLOAD_BYTES = 0xffffff;
const PACKET_HEADER_BYTES = 4;
/** The first payload byte of a packet that carries a binlog event. 0xfe marks the end of the dump instead. */
const EVENT_MARKER = 0x00;
const EOF_MARKER = 0xfe;
/** The maximum size of an error or EOF packet. Unlike events, these packets are buffered until complete. */
const MAX_ERROR_PACKET_BYTES = 64 * 1024;

/** An error packet that the server sent during a dump. It has `errno`, like the errors of mysql2. */
export class Refused extends Error {
  override readonly name = 'Refused';
  readonly errno: number;

  /**
   * Parses an error packet: 0xff, the error number (2 bytes), `#`, the SQL state (5 bytes) and the message.
   */
  constructor(packet: Buffer) {
    super(packet.toString('utf8', 9));
    this.errno = packet.readUInt16LE(1);
  }
}

/**
 * Yields the bytes of the binlog events without their packet headers, until the server sends EOF. Modifies
 * the input chunks in place. Throws Refused for an error packet, and Error if the stream ends before EOF.
 */
export async function* eventsIn(packets: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let held: Buffer = Buffer.alloc(0);
  /** The number of bytes of the current packet that have not been read yet. */
  let remaining = 0;
  let isContinued = false;
  for await (const chunk of packets) {
    const data = held.length > 0 ? Buffer.concat([held, chunk]) : chunk;
    // Compact the buffer in place, by copying the event bytes over the packet headers between them.
    let from = 0;
    let to = 0;
    for (;;) {
      const step = Math.min(remaining, data.length - from);
      if (to < from) data.copyWithin(to, from, from + step);
      from += step;
      to += step;
      remaining -= step;
      if (data.length <= from + PACKET_HEADER_BYTES) break;
      const length = data.readUIntLE(from, 3);
      if (isContinued) {
        from += PACKET_HEADER_BYTES;
        remaining = length;
      } else if (data[from + PACKET_HEADER_BYTES] === EVENT_MARKER) {
        from += PACKET_HEADER_BYTES + 1;
        if (length === 0) throw new Error('it has sent an empty packet');
        remaining = length - 1;
      } else {
        if (length > MAX_ERROR_PACKET_BYTES)
          throw new Error(`its error message exceeds ${MAX_ERROR_PACKET_BYTES / 1024} KiB`);
        const end = from + PACKET_HEADER_BYTES + length;
        if (data.length < end) break;
        if (to > 0) yield data.subarray(0, to);
        if (data[from + PACKET_HEADER_BYTES] === EOF_MARKER) return;
        throw new Refused(data.subarray(from + PACKET_HEADER_BYTES, end));
      }
      isContinued = length === MAX_PAYLOAD_BYTES;
    }
    held = data.subarray(from);
    if (to > 0) yield data.subarray(0, to);
  }
  throw new Error('the connection was cut');
}

/**
 * Encodes the command COM_BINLOG_DUMP_GTID, which requests all transactions that are not in a GTID set. The
 * format is in MySQL's protocol documentation.
 */
import type { GtidSet } from '../gtid.ts';

const COMMAND = 0x1e;
/** The dump flags that end the dump at the end of the log instead of blocking, and select events by GTID. */
const FLAG = { nonBlocking: 1, byGtid: 4 } as const;
/** The start position in the binlog file. The request names no file, because the server finds it by GTID. */
const POSITION = 4n;

/**
 * Returns the packet that requests all transactions outside `have`. `serverId` identifies the reader, and the
 * server disconnects an earlier reader with the same id. With `waits`, the server goes on sending new
 * transactions.
 */
export function dumpRequest(have: GtidSet, serverId: number, waits = false): Buffer {
  const set = encodeGtidSet(have);
  const packet = Buffer.concat([
    uint(1, COMMAND),
    uint(2, FLAG.byGtid | (waits ? 0 : FLAG.nonBlocking)),
    uint(4, serverId),
    uint(4, 0),
    uint64(POSITION),
    uint(4, set.length),
    set,
  ]);
  return Buffer.concat([uint(3, packet.length), uint(1, 0), packet]);
}

/**
 * Encodes a GTID set in MySQL's binary format. The tagged format is used only if the set has tags, because
 * servers before 8.3 do not support it.
 */
function encodeGtidSet(set: GtidSet): Buffer {
  const isTagged = [...set.keys()].some((source) => source.includes(':'));
  const count = BigInt(set.size);
  const parts = [uint64(isTagged ? (1n << 56n) | (count << 8n) | 1n : count)];
  for (const [source, intervals] of set) {
    const [uuid = '', tag = ''] = source.split(':');
    parts.push(Buffer.from(uuid.replaceAll('-', ''), 'hex'));
    if (isTagged) parts.push(uint(1, tag.length * 2), Buffer.from(tag));
    parts.push(uint64(BigInt(intervals.length)));
    for (const [first, last] of intervals) parts.push(uint64(BigInt(first)), uint64(BigInt(last) + 1n));
  }
  return Buffer.concat(parts);
}

function uint(bytes: number, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntLE(value, 0, bytes);
  return buffer;
}

function uint64(value: bigint): Buffer {
  const buffer = Buffer.alloc(8);
  buffer.writeBigUInt64LE(value);
  return buffer;
}

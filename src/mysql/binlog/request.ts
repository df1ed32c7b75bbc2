/** COM_BINLOG_DUMP_GTID: asks a server for all transactions that are not in a set. Source of the format: MySQL's documentation of its protocol. */
import type { GtidSet } from '../gtid.ts';

const COMMAND = 0x1e;
/** The dump ends with the log instead of waiting for more (1), and goes by GTIDs (4). */
const FLAGS = 1 | 4;
/** Position 4 of a file without a name: the server finds the file. */
const POSITION = 4n;

/** The whole packet. `serverId`: as whom the reader is known. The server ends an earlier reader of the same one. */
export function dumpRequest(have: GtidSet, serverId: number): Buffer {
  const set = encodeGtidSet(have);
  const packet = Buffer.concat([
    uint(1, COMMAND),
    uint(2, FLAGS),
    uint(4, serverId),
    uint(4, 0),
    uint64(POSITION),
    uint(4, set.length),
    set,
  ]);
  return Buffer.concat([uint(3, packet.length), uint(1, 0), packet]);
}

/** Servers before 8.3 know only the first of the two codings, and no tags. */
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

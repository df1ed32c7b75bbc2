/**
 * Streams commands, LOAD DATA LOCAL files and responses between a client and its server connection, no faster
 * than the receiver reads.
 */

import { Closed, HEAD_BYTES, type PacketSocket } from './packet-socket.ts';
import { EMPTY, packet } from './protocol/bytes.ts';
import { FULL_PACKET_BYTES, HEADER_BYTES } from './protocol/constants.ts';
import type { ResponseStreamParser } from './protocol/response-stream-parser.ts';

/** The first part of a command, up to HEAD_BYTES, which the pooler reads before it streams the rest. */
export interface CommandHead {
  readonly payload: Buffer;
  /** The number of bytes of the command's first packet that have not been read yet. */
  readonly rest: number;
}

/**
 * Writes to the server have no timeout, because it may stop reading for as long as a statement waits for a
 * lock.
 */
const SERVER_READS_WITHIN_MS = Number.POSITIVE_INFINITY;

/** Receives a chunk of a command before it is sent, and may overwrite it. The last chunk may be empty. */
type Inspect = (piece: Buffer, isLast: boolean) => void;

export async function readHead(client: PacketSocket): Promise<CommandHead> {
  while (client.unread.length < HEADER_BYTES) await client.more();
  const length = client.unread.readUIntLE(0, 3);
  const size = Math.min(length, HEAD_BYTES);
  while (client.unread.length < HEADER_BYTES + size) await client.more();
  client.sequence = 1;
  return { payload: client.take(HEADER_BYTES + size).subarray(HEADER_BYTES), rest: length - size };
}

/**
 * Sends a command to the server, with `payload` replacing the part that has already been read. `inspect` is
 * called with each further chunk.
 */
export async function relayCommand(
  head: CommandHead,
  payload: Buffer,
  client: PacketSocket,
  server: PacketSocket,
  inspect?: Inspect,
): Promise<void> {
  const first = packet(0, payload);
  first.writeUIntLE(payload.length + head.rest, 0, 3);
  server.write(first);
  if (head.rest > 0) await relayRest(head, client, server, inspect);
}

/** Streams the unread remainder of a command to the server, or discards it if no server is given. */
export async function relayRest(
  head: CommandHead,
  client: PacketSocket,
  server?: PacketSocket,
  inspect?: Inspect,
): Promise<void> {
  await relayBytes(head.rest, head.payload.length + head.rest < FULL_PACKET_BYTES, client, server, inspect);
  for (let length = head.payload.length + head.rest; length === FULL_PACKET_BYTES;)
    length = await relayPacket(client, server, inspect);
}

async function relayPacket(
  from: PacketSocket,
  to: PacketSocket | undefined,
  inspect?: Inspect,
): Promise<number> {
  while (from.unread.length < HEADER_BYTES) await from.more();
  const header = from.take(HEADER_BYTES);
  from.sequence = (header[3] ?? 0) + 1;
  to?.write(header);
  const length = header.readUIntLE(0, 3);
  await relayBytes(length, length < FULL_PACKET_BYTES, from, to, inspect);
  return length;
}

async function relayBytes(
  count: number,
  isLastPacket: boolean,
  from: PacketSocket,
  to: PacketSocket | undefined,
  inspect?: Inspect,
): Promise<void> {
  if (count === 0) inspect?.(EMPTY, isLastPacket);
  for (let left = count; left > 0;) {
    if (from.unread.length === 0) await from.more();
    const piece = from.take(left);
    left -= piece.length;
    inspect?.(piece, isLastPacket && left === 0);
    to?.write(piece);
    // Ignore a failed write. A server that rejects the packet closes the connection, and its error is relayed
    // next.
    if (to?.isFull) await to.drained(SERVER_READS_WITHIN_MS).catch(() => undefined);
  }
}

/**
 * Streams the file of LOAD DATA LOCAL to the server. An empty packet ends the file, unless it follows a
 * packet of maximum length, which it only terminates.
 */
async function relayFile(client: PacketSocket, server: PacketSocket): Promise<void> {
  let length = 1;
  for (let last = 0; length > 0 || last === FULL_PACKET_BYTES;) {
    last = length;
    length = await relayPacket(client, server);
    if (server.ended) throw new Closed('the server has closed the connection');
  }
}

/**
 * Streams the server's response to the client. A client that stops reading for `writeTimeoutMs` is
 * disconnected. If the client closes its sending side meanwhile, the server sees that too, and reacts as on a
 * direct connection: it ends a sleep or a wait for a named or metadata lock, and finishes other statements.
 */
export async function relayResponse(
  response: ResponseStreamParser,
  server: PacketSocket,
  client: PacketSocket,
  writeTimeoutMs: number,
): Promise<void> {
  for (;;) {
    const out: Buffer[] = [];
    server.take(response.feed(server.unread, out));
    if (out.length > 0) client.write(out.length === 1 && out[0] ? out[0] : Buffer.concat(out));
    if (response.isDone) return client.passHalfCloseTo(undefined);
    client.passHalfCloseTo(server);
    if (response.awaitsFile) {
      await relayFile(client, server);
      response.awaitsFile = false;
    } else if (client.isFull) await client.drained(writeTimeoutMs);
    else await server.more();
  }
}

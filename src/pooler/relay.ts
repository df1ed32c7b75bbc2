/** Moves commands, files and responses between a client and its server connection, no faster than the other side reads. */
import { packet } from './protocol/bytes.ts';
import { FULL_PACKET_BYTES, HEADER_BYTES } from './protocol/constants.ts';
import type { Response } from './protocol/response.ts';
import { Closed, HEAD_BYTES, type Wire } from './wire.ts';

/** The beginning of a command. */
export interface Head {
  readonly payload: Buffer;
  /** Bytes of its first packet that are still to be read. */
  readonly rest: number;
}

/** The server may stop reading for as long as a statement waits for a lock. */
const SERVER_READS_WITHIN_MS = Number.POSITIVE_INFINITY;

export async function readHead(client: Wire): Promise<Head> {
  while (client.unread.length < HEADER_BYTES) await client.more();
  const length = client.unread.readUIntLE(0, 3);
  const size = Math.min(length, HEAD_BYTES);
  while (client.unread.length < HEADER_BYTES + size) await client.more();
  client.sequence = 1;
  return { payload: client.take(HEADER_BYTES + size).subarray(HEADER_BYTES), rest: length - size };
}

/** Sends `payload` in place of the head's own. `inspect` sees each further piece before the server does, and may throw. */
export async function relayCommand(
  head: Head,
  payload: Buffer,
  client: Wire,
  server: Wire,
  inspect?: (piece: Buffer) => void,
): Promise<void> {
  const first = packet(0, payload);
  first.writeUIntLE(payload.length + head.rest, 0, 3);
  server.write(first);
  if (head.rest > 0) await relayRest(head, client, server, inspect);
}

/** Without `server`, the rest is dropped. */
export async function relayRest(
  head: Head,
  client: Wire,
  server?: Wire,
  inspect?: (piece: Buffer) => void,
): Promise<void> {
  await relayBytes(head.rest, client, server, inspect);
  for (let length = head.payload.length + head.rest; length === FULL_PACKET_BYTES; )
    length = await relayPacket(client, server, inspect);
}

async function relayPacket(
  from: Wire,
  to: Wire | undefined,
  inspect?: (piece: Buffer) => void,
): Promise<number> {
  while (from.unread.length < HEADER_BYTES) await from.more();
  const header = from.take(HEADER_BYTES);
  from.sequence = (header[3] ?? 0) + 1;
  to?.write(header);
  const length = header.readUIntLE(0, 3);
  await relayBytes(length, from, to, inspect);
  return length;
}

async function relayBytes(
  count: number,
  from: Wire,
  to: Wire | undefined,
  inspect?: (piece: Buffer) => void,
): Promise<void> {
  for (let left = count; left > 0; ) {
    if (from.unread.length === 0) await from.more();
    const piece = from.take(left);
    left -= piece.length;
    inspect?.(piece);
    to?.write(piece);
    // a server that has refused the packet has closed, and its error is relayed next
    if (to?.isFull) await to.drained(SERVER_READS_WITHIN_MS).catch(() => undefined);
  }
}

/** An empty packet ends the file, unless it only completes a full one. */
async function relayFile(client: Wire, server: Wire): Promise<void> {
  for (let [last, length] = [0, 1]; length > 0 || last === FULL_PACKET_BYTES; ) {
    [last, length] = [length, await relayPacket(client, server)];
    if (server.ended) throw new Closed('the server has closed the connection');
  }
}

/** `writeTimeoutMs`: how long the client may leave the response unread. */
export async function relayResponse(
  response: Response,
  server: Wire,
  client: Wire,
  writeTimeoutMs: number,
): Promise<void> {
  for (;;) {
    const out: Buffer[] = [];
    server.take(response.feed(server.unread, out));
    if (out.length > 0) client.write(out.length === 1 && out[0] ? out[0] : Buffer.concat(out));
    if (response.isDone) return;
    if (response.awaitsFile) {
      await relayFile(client, server);
      response.awaitsFile = false;
    } else if (client.isFull) await client.drained(writeTimeoutMs);
    else await server.more();
  }
}

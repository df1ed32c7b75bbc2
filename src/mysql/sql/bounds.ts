/** Bounds on what a server may send over one connection. The author of a Mysql chooses its image, and the functions serve all namespaces. */
import type { Duplex } from 'node:stream';
import type { ConnectionOptions, Connection as Driver } from 'mysql2';

/** Bytes. A member's report has a few thousand. */
const REPLY_LIMIT = 512 * 1024;
/** Bytes of the limit for each packet or value: also an empty one takes memory. */
const ITEM = 32;
/** Milliseconds in which a server must close its side after we have closed ours. */
const LINGER = 1_000;

/** The driver has these, and its types do not tell. */
interface Inside {
  readonly stream: Duplex;
  packetParser: { execute(data: Buffer): void };
  handlePacket(packet: unknown): void;
  addCommand(command: unknown): unknown;
}

/**
 * Opens a connection that fails beyond `limit` bytes of replies, the handshake included, or with `isPerStatement` of the reply to one statement.
 * `create` must pass its options to the driver.
 */
export function bounded(
  create: (options: ConnectionOptions) => Driver,
  limit: number = REPLY_LIMIT,
  isPerStatement = false,
): Driver {
  let bytes = 0;
  let items = 0;
  const countItem = (): void => {
    items += 1;
    if (items > limit / ITEM) throw new Error(`its replies exceed ${limit / ITEM} packets and values`);
  };
  const server = create({
    // or the driver compiles and keeps a parser for each set of column names
    disableEval: true,
    typeCast: ({ type }, value) => {
      countItem();
      // we select none, and a few bytes of one can announce billions of points
      if (type === 'GEOMETRY') throw new Error('its reply has a spatial column');
      return value();
    },
  });
  const inside = server as unknown as Inside;
  const { packetParser, handlePacket, addCommand } = inside;
  if (isPerStatement)
    inside.addCommand = (command) => {
      [bytes, items] = [0, 0];
      return addCommand.call(inside, command);
    };
  inside.handlePacket = (packet) => {
    if (packet) countItem();
    handlePacket.call(inside, packet);
  };
  inside.packetParser = {
    execute: (data) => {
      try {
        bytes += data.length;
        if (bytes > limit) throw new Error(`its replies exceed ${limit / 1024} KiB`);
        packetParser.execute(data);
      } catch (error) {
        inside.stream.destroy(error as Error);
      }
    },
  };
  const halfClose = server.destroy.bind(server);
  server.destroy = () => {
    halfClose();
    const timer = setTimeout(() => inside.stream.destroy(), LINGER).unref();
    inside.stream.once('close', () => clearTimeout(timer));
  };
  return server;
}

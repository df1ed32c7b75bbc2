/**
 * A server that speaks MySQL's protocol over TLS, writes down what it is told, and answers from a script. For versions that no test machine
 * has. Only what the driver needs: text queries, answered with text or with OK.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { createSecureContext, TLSSocket } from 'node:tls';
import { PAIR } from './pair.ts';

export interface ScriptedServer extends AsyncDisposable {
  readonly port: number;
  /** All statements, in order. */
  readonly reported: readonly string[];
  /** Who has tried to log in. */
  readonly users: readonly string[];
}

type Row = Readonly<Record<string, string | null>>;

/** `answer` gives the rows for a SELECT; undefined: none. `log`: what it answers to who reads its binary log, before it hangs up. */
export async function scriptedServer(
  version: string,
  answer: (statement: string) => Row | readonly Row[] | undefined = () => undefined,
  log: readonly Buffer[] = [],
  pair = PAIR,
): Promise<ScriptedServer> {
  const secureContext = createSecureContext({ cert: pair.certificate, key: pair.key });
  const reported: string[] = [];
  const users: string[] = [];
  const reply = (statement: string): Buffer[] => {
    if (statement === 'SELECT @@version AS version, @@server_uuid AS uuid')
      return table({ version, uuid: SCRIPTED_UUID });
    reported.push(statement);
    return statement.startsWith('SELECT ') ? table(answer(statement)) : [OK];
  };
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket.on('error', () => undefined));
    send(socket, 0, [greeting(version)]);
    // the client's first packet only asks for TLS; what follows it may have arrived already
    socket.once('readable', () => {
      socket.read(SSL_REQUEST);
      const secure = new TLSSocket(socket, { isServer: true, secureContext });
      let greeted = false;
      let received = Buffer.alloc(0);
      secure
        .on('error', () => undefined)
        .on('data', (chunk: Buffer) => {
          received = Buffer.concat([received, chunk]);
          while (received.length >= 4 && received.length >= 4 + received.readUIntLE(0, 3)) {
            const [end, number] = [4 + received.readUIntLE(0, 3), received.readUInt8(3)];
            const packet = received.subarray(4, end);
            received = received.subarray(end);
            // the name stands behind flags of a fixed length
            if (!greeted) users.push(packet.toString('utf8', 32, packet.indexOf(0, 32)));
            if (greeted && packet[0] === DUMP) send(secure, number + 1, log);
            if (greeted && packet[0] !== QUERY) return void secure.end();
            send(secure, number + 1, greeted ? reply(packet.toString('utf8', 1)) : [OK]);
            greeted = true;
          }
        });
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    reported,
    users,
    [Symbol.asyncDispose]: async () => {
      const closed = once(server.close(), 'close');
      for (const socket of sockets) socket.destroy();
      await closed;
    },
  };
}

/** Its server_uuid. */
export const SCRIPTED_UUID = '00000000-0000-4000-8000-000000000000';
/** Bytes of its packet. */
const SSL_REQUEST = 36;
/** COM_QUERY. */
const QUERY = 3;
/** COM_BINLOG_DUMP_GTID. */
const DUMP = 30;
const OK = Buffer.from([0, 0, 0, 2, 0, 0, 0, ...Buffer.from('Records: 0')]);
/** The server's default collation. The driver has no table for it, as the bundles have none for gbk or cp1251. */
const DEC8 = 3;
const END = Buffer.from([0xfe, 0, 0, 2, 0]);

function send(socket: Socket, first: number, packets: readonly Buffer[]): void {
  for (const [index, packet] of packets.entries()) {
    const head = Buffer.alloc(4);
    head.writeUIntLE(packet.length, 0, 3);
    head.writeUInt8((first + index) & 255, 3);
    socket.write(Buffer.concat([head, packet]));
  }
}

/** Protocol::HandshakeV10, with the capabilities PROTOCOL_41, SSL, SECURE_CONNECTION and PLUGIN_AUTH. */
const greeting = (version: string): Buffer =>
  Buffer.concat([
    Buffer.from(`\x0a${version}\0`),
    Buffer.from([
      1,
      0,
      0,
      0,
      ...Array(8).fill(65),
      0,
      0x01,
      0x8a,
      DEC8,
      2,
      0,
      0x08,
      0,
      21,
      ...Array(10).fill(0),
    ]),
    Buffer.from(`${'A'.repeat(12)}\0mysql_native_password\0`),
  ]);

/** A text result set. */
function table(answer: Row | readonly Row[] = []): Buffer[] {
  const all = [answer].flat();
  const names = Object.keys(all[0] ?? { none: '' });
  const columns = names.map((name) =>
    Buffer.concat([
      ...['def', '', '', '', name, ''].map(text),
      Buffer.from([12, 45, 0, 0, 4, 0, 0, 253, 0, 0, 0, 0, 0]),
    ]),
  );
  const rows = all.map((row) => Buffer.concat(Object.values(row).map(text)));
  return [Buffer.from([names.length]), ...columns, END, ...rows, END];
}

/** A string of less than 251 bytes behind its length. */
const text = (value: string | null): Buffer =>
  value === null
    ? Buffer.from([251])
    : Buffer.concat([Buffer.from([Buffer.byteLength(value)]), Buffer.from(value)]);

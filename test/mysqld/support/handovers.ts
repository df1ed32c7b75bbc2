/** Forces handovers on a program that the test cannot stop between its statements. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import type { Pooler } from '../../../src/pooler/pooler.ts';

export interface HandoverRelay extends Disposable {
  readonly port: number;
  /** Each reason for which a client has kept its connection. */
  readonly pins: ReadonlySet<string>;
  /** A driver that reconnects would look shared without this count. */
  closed(): number;
}

/** A port before the pooler. Whatever a client sends there waits until idle clients have lost their connections. */
export async function forcingHandovers(pooler: Pooler): Promise<HandoverRelay> {
  const pins = new Set<string>();
  let closed = 0;
  async function* afterRelease(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const piece of pieces) {
      await pooler.releaseIdle();
      for (const reason of Object.keys(pooler.report().pinned)) pins.add(reason);
      yield piece;
    }
  }
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: '127.0.0.1', port: pooler.sqlPort, noDelay: true });
    pipeline(client, afterRelease, upstream, client, () => {
      closed += 1;
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    port: (server.address() as AddressInfo).port,
    pins,
    closed: () => closed,
    [Symbol.dispose]: () => void server.close(),
  };
}

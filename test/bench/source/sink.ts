/** The sink of the benchmark of sources. It parses each event's data, and answers at once. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { ItemEvent } from '../../mysqld/support/source/index-sink.ts';

export class BenchSink implements AsyncDisposable {
  count = 0;
  /** Gets each event. The answer waits for a promise that it returns. */
  onEvent: (data: ItemEvent, id: string) => Promise<unknown> | undefined = () => undefined;
  readonly #server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      this.count += 1;
      const held = this.onEvent(JSON.parse(Buffer.concat(chunks).toString()), `${request.headers['ce-id']}`);
      const answer = () => response.writeHead(204).end();
      if (held) void held.then(answer);
      else answer();
    });
  });

  static async start(): Promise<BenchSink> {
    const sink = new BenchSink();
    await once(sink.#server.listen(0, '127.0.0.1'), 'listening');
    return sink;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
  }
}

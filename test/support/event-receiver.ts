/** An HTTP server on loopback that stands for the sink of a MysqlSource. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type CloudEvent, HTTP } from 'cloudevents';

// biome-ignore lint/suspicious/noExplicitAny: the data have the columns of any table
export type Received = CloudEvent<any> & { readonly data: any };

/** Parses a request with the CloudEvents SDK, and throws if it is not a valid event. */
function eventIn(headers: IncomingHttpHeaders, body: string): Received {
  const event = HTTP.toEvent({ headers, body }) as Received;
  event.validate();
  return event;
}

export class Receiver implements AsyncDisposable {
  /** The events that were answered with 2xx, in order, with their duplicates. */
  readonly accepted: Received[] = [];
  /** The ids of all requests. */
  readonly attempts: string[] = [];
  /** The headers and the body of all requests, as text. */
  readonly requests: string[] = [];
  /** Returns the status with which to answer, or undefined after it has dealt with the response itself. */
  answer: (event: Received, response: ServerResponse) => number | undefined = () => 202;
  readonly #server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      const body = Buffer.concat(chunks).toString();
      this.requests.push(`${request.rawHeaders.join(' ')} ${body}`);
      const event = eventIn(request.headers, body);
      this.attempts.push(event.id);
      const status = this.answer(event, response);
      if (status === undefined) return;
      if (status < 300) this.accepted.push(event);
      response.writeHead(status).end();
    });
  });

  static async start(): Promise<Receiver> {
    const receiver = new Receiver();
    await once(receiver.#server.listen(0, '127.0.0.1'), 'listening');
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`;
  }

  /** The accepted events without their duplicates, each where it first arrived. */
  get distinct(): Received[] {
    const seen = new Set<string>();
    return this.accepted.filter(({ id }) => !seen.has(id) && seen.add(id));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.close().closeAllConnections();
  }
}

/**
 * Serves `kubectl exec` over WebSocket (v5.channel.k8s.io). The first byte of each message identifies its
 * stream.
 */
import type { Server } from 'node:http';
import type { Readable, Writable } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { isLocalRequest } from './origin-check.ts';

export interface ExecRequest {
  readonly namespace: string;
  readonly pod: string;
  /** The container's name, or undefined for the pod's first container. */
  readonly container: string | undefined;
  readonly command: readonly string[];
  readonly tty: boolean;
}

export interface ExecRun {
  readonly stdin: Writable;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves with the exit code when all output is read. */
  readonly ended: Promise<number>;
  kill(): void;
}

/** Starts a command in a container. Returns undefined if the container does not exist or is not running. */
export type Exec = (request: ExecRequest) => ExecRun | undefined;

const PATH = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/]+)\/exec$/;
const STREAM = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;

export function serveExec(server: Server, exec: Exec): void {
  const protocols = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
  const sockets = new WebSocketServer({
    noServer: true,
    handleProtocols: (offered) => protocols.find((one) => offered.has(one)) ?? false,
  });
  server.on('upgrade', (request, socket, head) => {
    socket.on('error', () => socket.destroy());
    const refuse = (status: string) =>
      void socket.end(`HTTP/1.1 ${status}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
    if (!isLocalRequest(request)) return refuse('403 Forbidden');
    const url = URL.parse(request.url ?? '', 'http://embedded');
    const [, namespace, pod] = PATH.exec(url?.pathname ?? '') ?? [];
    if (!url || !namespace || !pod || request.headers.upgrade?.toLowerCase() !== 'websocket')
      return refuse('404 Not Found');
    const { searchParams: asked } = url;
    sockets.handleUpgrade(request, socket, head, (client) => {
      client.on('error', () => client.terminate());
      const run = exec({
        namespace,
        pod,
        container: asked.get('container') ?? undefined,
        command: asked.getAll('command'),
        tty: asked.get('tty') === 'true',
      });
      if (run) void connect(client, run);
      else client.close(1_011, 'the container does not exist or is not running');
    });
  });
}

async function connect(client: WebSocket, run: ExecRun): Promise<void> {
  const send = (stream: number, content: Buffer) => client.send(Buffer.concat([Buffer.of(stream), content]));
  run.stdout.on('data', (chunk: Buffer) => send(STREAM.stdout, chunk));
  run.stderr.on('data', (chunk: Buffer) => send(STREAM.stderr, chunk));
  // Ignore write errors, because the command may exit before it has read all of its input.
  run.stdin.on('error', () => undefined);
  client.on('message', (message: Buffer) => {
    if (message[0] === STREAM.stdin) run.stdin.write(message.subarray(1));
    if (message[0] === STREAM.close && message[1] === STREAM.stdin) run.stdin.end();
  });
  client.on('close', () => run.kill());
  const code = await run.ended;
  const failure = {
    status: 'Failure',
    reason: 'NonZeroExitCode',
    message: `command terminated with non-zero exit code: exit status ${code}`,
    details: { causes: [{ reason: 'ExitCode', message: `${code}` }] },
  };
  const status = { metadata: {}, ...(code === 0 ? { status: 'Success' } : failure) };
  send(STREAM.status, Buffer.from(JSON.stringify(status)));
  client.close(1_000);
}

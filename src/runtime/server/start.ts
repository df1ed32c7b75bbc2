/**
 * Starts the HTTP server and the work queue of the reconciler or the archiver, and shuts them down
 * gracefully.
 */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from 'pino';
import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import { Permanent } from '../../errors.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import { type QueueJob, reconcileJob, type ScanJob } from '../event/queue-job-types.ts';
import { type AppOptions, createApp } from './cloudevent-http-handler.ts';
import type { InjectableTimer } from './injectable-timer.ts';
import { withDeadlineAndLog } from './reconcile-deadline-and-log.ts';
import { Queue } from './reconcile-queue.ts';
import type { ReconcileResult } from './reconcile-result.ts';
import type { RequeuePolicy } from './requeue-backoff.ts';
import type { WorkerLimits } from './share-workers-among-namespaces.ts';

export interface ServerOptions
  extends RequeuePolicy,
    WorkerLimits,
    Pick<AppOptions, 'promise' | 'jobOwner' | 'adapterNamespace' | 'onResync'> {
  readonly reconcile: (ref: MysqlRef, signal: AbortSignal) => Promise<ReconcileResult>;
  /** Reconciles a MysqlSource. A server without it, such as the archiver, ignores events about those. */
  readonly reconcileSource?: ServerOptions['reconcile'];
  /** Runs a scan of all Mysqls. A server without it, such as the archiver, ignores requests for a scan. */
  readonly scan?: (job: ScanJob, signal: AbortSignal) => Promise<ReconcileResult>;
  readonly log: Logger;
  /** The TCP port to listen on. 0 lets the kernel choose one. */
  readonly port: number;
  /** The address to listen on. By default the server listens on all interfaces, as it must in a container. */
  readonly host?: string;
  /**
   * The maximum time that a sender waits for its response. It and the two deadlines below are in
   * milliseconds.
   */
  readonly replyBudget: number;
  readonly reconcileDeadline: number;
  readonly drainDeadline: number;
  readonly later?: InjectableTimer;
}

export interface RunningServer {
  readonly port: number;
  /** Queues a reconcile of the Mysql, as if an event about it had arrived. */
  enqueue(ref: MysqlRef, trigger: string): void;
  enqueueSource(ref: MysqlRef, trigger: string): void;
  /**
   * Stops accepting events, and waits for running and queued reconciles until the drain deadline. Returns
   * true if all of them ended in time.
   */
  close(): Promise<boolean>;
}

/**
 * The timeout for idle HTTP connections. It exceeds the 90 s of Knative's proxies, so that the proxy closes
 * first. Otherwise the server could close a connection just as the proxy sends a request, which would be
 * lost.
 */
const KEEP_ALIVE_MS = 120_000;

const ignore = async (): Promise<ReconcileResult> => ({
  state: 'Gone',
  message: 'the event names no Mysql',
  uid: undefined,
  writes: 0,
  again: false,
  failure: undefined,
});

/** Starts the server. Throws Permanent if it cannot listen on the port. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { log, port, host, reconcile, reconcileSource = ignore, scan = ignore } = options;
  const run = (job: QueueJob, signal: AbortSignal): Promise<ReconcileResult> => {
    if (job.kind === 'reconcile') return reconcile(job.ref, signal);
    return job.kind === 'reconcileSource' ? reconcileSource(job.ref, signal) : scan(job, signal);
  };
  const queue = new Queue({ ...options, run: withDeadlineAndLog(run, log, options.reconcileDeadline) });
  const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS });
  const unanswered = new Set<ServerResponse>();
  let closing = false;
  server.on('request', (_request, response: ServerResponse) => {
    unanswered.add(response);
    response.once('close', () => unanswered.delete(response));
    if (closing) response.setHeader('Connection', 'close');
  });
  server.on('request', createApp({ ...options, queue }));
  // Respond with 400 to a request that is not valid HTTP or has too many headers. Node would send 408 or 431,
  // but the server uses only the status codes in response-status.ts.
  server.on('clientError', (_error, socket) => {
    if (socket.writable)
      socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
    else socket.destroy();
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (cause) => {
      reject(new Permanent(`PORT ${port} cannot be listened on: ${cause.message}`, { cause }));
    });
    server.listen({ port, ...(host ? { host } : {}) }, resolve);
  });

  const close = async (): Promise<boolean> => {
    closing = true;
    const answered = new Promise<void>((resolve) => server.close(() => resolve()));
    // Close each connection after its response, because a keep-alive connection would keep the server open.
    for (const response of unanswered) if (!response.headersSent) response.setHeader('Connection', 'close');
    const draining = Promise.all([queue.drain(), answered]).then(() => true);
    const drained = await withTimeout(draining, options.drainDeadline, false);
    server.closeAllConnections();
    return drained;
  };
  // Ignore a failure of the reconcile, because it has already been logged.
  const enqueue = (ref: MysqlRef, trigger: string): void =>
    void queue.enqueue(reconcileJob(ref), trigger).catch(() => undefined);
  const enqueueSource = (ref: MysqlRef, trigger: string): void =>
    void queue.enqueue({ kind: 'reconcileSource', ref }, trigger).catch(() => undefined);
  return { port: (server.address() as AddressInfo).port, enqueue, enqueueSource, close };
}

/** The function as a server. When it is closed, it finishes the reconciles that have begun. */
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Logger } from 'pino';
import type { MysqlRef } from '../../api/names.ts';
import { Permanent } from '../../errors.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import { type QueueJob, reconcileJob, type ScanJob } from '../event/queue-job.ts';
import { type AppOptions, createApp } from './app.ts';
import { Queue } from './queue.ts';
import { logged } from './reconcile-log.ts';
import type { RequeuePolicy } from './requeue.ts';
import type { ReconcileResult } from './result.ts';
import type { Later } from './timer.ts';
import type { WorkerLimits } from './workers.ts';

export interface ServerOptions
  extends RequeuePolicy,
    WorkerLimits,
    Pick<AppOptions, 'promise' | 'jobOwner' | 'adapterNamespace' | 'onResync'> {
  readonly reconcile: (ref: MysqlRef, signal: AbortSignal) => Promise<ReconcileResult>;
  /** Runs a scan of all Mysqls. A server without it, such as the archiver, ignores requests for a scan. */
  readonly scan?: (job: ScanJob, signal: AbortSignal) => Promise<ReconcileResult>;
  readonly log: Logger;
  /** TCP port; 0 lets the kernel choose. */
  readonly port: number;
  /** Undefined: listen on all interfaces, as a container must. */
  readonly host?: string;
  /** These three are in milliseconds. */
  readonly replyBudget: number;
  readonly reconcileDeadline: number;
  readonly drainDeadline: number;
  readonly later?: Later;
}

export interface RunningServer {
  readonly port: number;
  /** As an event about this Mysql would. */
  enqueue(ref: MysqlRef, trigger: string): void;
  /** Takes no more events and waits for the reconciles that run or wait, at most for the drain deadline; true when all ended in time. */
  close(): Promise<boolean>;
}

/**
 * Longer than the 90 s of Knative's proxies, so that the proxy closes an idle connection first. If the server did, it could close the
 * connection just when the proxy sends a request on it, and that request would be lost.
 */
const KEEP_ALIVE_MS = 120_000;

const SCAN_IGNORED: ReconcileResult = {
  state: 'Gone',
  message: 'the event names no Mysql',
  uid: undefined,
  writes: 0,
  again: false,
  failure: undefined,
};

/** Throws Permanent when it cannot listen on the port. */
export async function startServer(options: ServerOptions): Promise<RunningServer> {
  const { log, port, host, reconcile, scan = async () => SCAN_IGNORED } = options;
  const run = (job: QueueJob, signal: AbortSignal): Promise<ReconcileResult> =>
    job.kind === 'reconcile' ? reconcile(job.ref, signal) : scan(job, signal);
  const queue = new Queue({ ...options, run: logged(run, log, options.reconcileDeadline) });
  const server = createServer({ keepAliveTimeout: KEEP_ALIVE_MS });
  const unanswered = new Set<ServerResponse>();
  let closing = false;
  server.on('request', (_request, response: ServerResponse) => {
    unanswered.add(response);
    response.once('close', () => unanswered.delete(response));
    if (closing) response.setHeader('Connection', 'close');
  });
  server.on('request', createApp({ ...options, queue }));
  // a request that is not HTTP, or has too many headers: Node would answer 408 or 431, and the function promises only the codes in outcome.ts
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
    // a connection that is kept alive would keep the server open
    for (const response of unanswered) if (!response.headersSent) response.setHeader('Connection', 'close');
    const draining = Promise.all([queue.drain(), answered]).then(() => true);
    const drained = await withTimeout(draining, options.drainDeadline, false);
    server.closeAllConnections();
    return drained;
  };
  // the failure of a reconcile is in the log
  const enqueue = (ref: MysqlRef, trigger: string): void =>
    void queue.enqueue(reconcileJob(ref), trigger).catch(() => undefined);
  return { port: (server.address() as AddressInfo).port, enqueue, close };
}

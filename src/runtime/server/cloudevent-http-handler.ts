/**
 * The HTTP handler of the reconciler and the archiver. It accepts one CloudEvent per request, and responds
 * with a status code and no body.
 */
import express, { type ErrorRequestHandler, type Express, type Request, type Response } from 'express';
import type { Logger } from 'pino';
import type { MysqlRef } from '../../api/object-names-labels-and-ports.ts';
import { messageOf } from '../../util/error-message.ts';
import { Malformed, parseEvent } from '../event/parse.ts';
import {
  type EventRoute,
  eventRouteOf,
  NOTIFICATION,
  queueJobsFor,
  RESYNC,
} from '../event/route-to-mysql.ts';
import { type InjectableTimer, realTimer as onTheClock } from './injectable-timer.ts';
import type { Queue } from './reconcile-queue.ts';
import type { ReconcileResult } from './reconcile-result.ts';
import { type Outcome, RETRY_AFTER_SECONDS, STATUS } from './response-status.ts';

export interface AppOptions {
  readonly queue: Queue;
  readonly log: Logger;
  /**
   * The maximum time that a sender waits for its response, in milliseconds. A reconcile that takes longer
   * continues in the background.
   */
  readonly replyBudget: number;
  /**
   * What a 204 response means.
   * - `taken`: the event need not be resent, because the server requeues by itself. A reconcile that outlasts
   *   `replyBudget` also gets 204, because Knative's ApiServerSource sends events one at a time, and a slow
   *   response delays all others.
   * - `finished`: no work is left. Until then, the response is 202.
   */
  readonly promise?: 'taken' | 'finished';
  /**
   * Looks up the Mysql that a Job belongs to. If it returns undefined, the Mysql is derived from the name in
   * the event.
   */
  readonly jobOwner?: (job: MysqlRef) => Promise<MysqlRef | undefined>;
  /**
   * The namespace of the ApiServerSource's adapter. An event about the adapter's pods starts a scan for
   * missed events.
   */
  readonly adapterNamespace?: string;
  /**
   * Called for each event that the resync CronJob sends about a Mysql. It runs before the event is queued,
   * because the queue may merge the event with others and lose its type.
   */
  readonly onResync?: (ref: MysqlRef) => void;
  readonly later?: InjectableTimer;
}

/**
 * The maximum size of a request body. In Resource mode, Knative's ApiServerSource sends the whole object as
 * JSON, and the API server accepts objects of up to 1.5 MiB (etcd's request limit).
 */
const BODY_LIMIT = '3mb';
/**
 * The maximum number of requests that wait for their reconcile. Each holds a connection, and every member of
 * every Mysql may send one. Further events are queued and get their response at once. The resync, which
 * relies on slow responses for backpressure, sends fewer requests than this at a time.
 */
const MAX_WAITING = 100;

export function createApp(options: AppOptions): Express {
  const { queue, log, replyBudget, promise = 'taken', later = onTheClock } = options;
  const pendingOutcome: Outcome = promise === 'finished' ? 'underWay' : 'done';
  const outcomeAfter = ({ failure, again }: ReconcileResult): Outcome => {
    if (failure) return promise === 'finished' || failure.name === 'Retryable' ? 'retry' : 'done';
    return again ? pendingOutcome : 'done';
  };
  let waiting = 0;
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');

  // These paths serve the readiness probe, and Knative's activator, which probes before it sends the first
  // event.
  app.get(['/healthz', '/'], (_request, response) => void response.status(200).end());

  app.post('/{*any}', express.raw({ type: () => true, limit: BODY_LIMIT }), async (request, response) => {
    respond(response, await outcomeOf(request));
  });
  app.use(
    (_request: Request, response: Response) => void response.status(405).set('Allow', 'GET, POST').end(),
  );
  app.use(errorHandler(options));
  return app;

  async function outcomeOf(request: Request): Promise<Outcome> {
    const event = parseEvent(request.headers, Buffer.isBuffer(request.body) ? request.body.toString() : '');
    const named = eventRouteOf(event, options.adapterNamespace);
    if (named.is === 'malformed') throw new Malformed(named.why);
    const owner = 'job' in named && named.job && (await options.jobOwner?.(named.job));
    const concern: EventRoute = owner ? { is: 'mysql', ref: owner, trigger: `${event.type} Job` } : named;
    if (concern.is === 'nobody') {
      log.debug({ why: concern.why }, 'event ignored');
      return 'done';
    }
    if (event.type === RESYNC && concern.is === 'mysql') options.onResync?.(concern.ref);
    const { main, background } = queueJobsFor(concern);
    // Ignore a failure of the background job, because it has already been logged.
    if (background) queue.enqueue(background, concern.trigger).catch(() => undefined);
    const outcome = queue
      .enqueue(main, concern.trigger, traceOf(request))
      .then(outcomeAfter, (): Outcome => 'retry');
    // Respond to an event about a MysqlDatabase at once. Knative's ApiServerSource sends the next event only
    // after the response, so a burst of such events can be merged in the queue only if the response does not
    // wait for the work.
    const isTenantEvent = concern.is === 'tenants' && ![RESYNC, NOTIFICATION].includes(event.type);
    if (promise === 'taken' && (waiting >= MAX_WAITING || isTenantEvent)) return pendingOutcome;
    waiting += 1;
    try {
      return await withinBudget(outcome, pendingOutcome, (spent) => later(replyBudget, spent));
    } finally {
      waiting -= 1;
    }
  }
}

/**
 * Returns the trace id from the `traceparent` header (W3C Trace Context), which Knative sends if tracing is
 * on. The id is logged to link the trace to its reconcile.
 */
const traceOf = ({ headers }: Request): string | undefined =>
  /^[0-9a-f]{2}-([0-9a-f]{32})-/.exec(String(headers.traceparent))?.[1];

function respond(response: Response, outcome: Outcome): void {
  if (outcome === 'retry') response.set('Retry-After', `${RETRY_AFTER_SECONDS}`);
  response.status(STATUS[outcome]).end();
}

/**
 * Returns the reconcile's outcome, or `late` if the timer that `whenSpent` starts fires first. The reconcile
 * then continues in the background, and a shutdown waits for it.
 */
async function withinBudget(
  outcome: Promise<Outcome>,
  late: Outcome,
  whenSpent: (spent: () => void) => () => void,
): Promise<Outcome> {
  const spent = Promise.withResolvers<Outcome>();
  const cancel = whenSpent(() => spent.resolve(late));
  try {
    return await Promise.race([outcome, spent.promise]);
  } finally {
    cancel();
  }
}

/**
 * Returns the Express error handler. All client errors get 400, even where Express would send 413, after
 * which Knative's ApiServerSource would resend the event. Internal errors get 503, because it would drop the
 * event after a 500.
 */
const errorHandler =
  ({ log }: AppOptions): ErrorRequestHandler =>
  (error: unknown, request, response, _next) => {
    const status = typeof error === 'object' && error && 'status' in error ? Number(error.status) : 0;
    if (error instanceof Malformed || (status >= 400 && status < 500)) {
      const why = messageOf(error);
      log.warn({ why, path: request.path }, 'request refused');
      respond(response, 'malformed');
    } else {
      log.error({ err: error }, 'unexpected');
      respond(response, 'retry');
    }
  };

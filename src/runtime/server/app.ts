/** The HTTP side of the function: it takes one CloudEvent and answers with its outcome, a status code without a body. */
import express, { type ErrorRequestHandler, type Express, type Request, type Response } from 'express';
import type { Logger } from 'pino';
import type { MysqlRef } from '../../api/names.ts';
import { messageOf } from '../../util/message-of.ts';
import { type Concern, concernOf, jobsFor, NOTIFICATION, RESYNC } from '../event/concern.ts';
import { Malformed, parseEvent } from '../event/parse.ts';
import { type Outcome, RETRY_AFTER, STATUS } from './outcome.ts';
import type { Queue } from './queue.ts';
import type { ReconcileResult } from './result.ts';
import { type Later, later as onTheClock } from './timer.ts';

export interface AppOptions {
  readonly queue: Queue;
  readonly log: Logger;
  /** Milliseconds that a sender waits at most. A reconcile that takes longer goes on by itself. */
  readonly replyBudget: number;
  /**
   * What a 204 promises. `taken`: nobody needs to send the event again, as the function requeues. So a reconcile that takes longer than the
   * reply budget is answered 204: the adapter sends events one by one, and a slow answer delays all others. `finished`: nothing is left to do, and
   * until then the answer is 202.
   */
  readonly promise?: 'taken' | 'finished';
  /** The Mysql that a Job works for. Where it gives none, the name in the event decides. */
  readonly jobOwner?: (job: MysqlRef) => Promise<MysqlRef | undefined>;
  /** Where the adapter runs. An event about its pods starts a scan for missed events. */
  readonly adapterNamespace?: string;
  /** Called before an event of the resync is queued, where it may merge with others. */
  readonly onResync?: (ref: MysqlRef) => void;
  readonly later?: Later;
}

/** The API server takes objects of up to 1.5 MiB (etcd's request limit). In Resource mode the adapter sends the whole object, as JSON. */
const BODY_LIMIT = '3mb';
/**
 * Senders that wait for a reconcile. Each holds a connection, and every member of every Mysql may be one. The others get at once what they would get
 * after the reply budget. The resync, which must be slowed down by the answers, has fewer.
 */
const MOST_WAITING = 100;

export function createApp(options: AppOptions): Express {
  const { queue, log, replyBudget, promise = 'taken', later = onTheClock } = options;
  const soFar: Outcome = promise === 'finished' ? 'underWay' : 'done';
  const outcomeAfter = ({ failure, again }: ReconcileResult): Outcome => {
    if (failure) return promise === 'finished' || failure.name === 'Retryable' ? 'retry' : 'done';
    return again ? soFar : 'done';
  };
  let waiting = 0;
  const app = express();
  app.disable('x-powered-by');
  app.disable('etag');

  // for the readiness probe, and for Knative's activator, which probes before it sends the first event
  app.get(['/healthz', '/'], (_request, response) => void response.status(200).end());

  app.post('/{*any}', express.raw({ type: () => true, limit: BODY_LIMIT }), async (request, response) => {
    answer(response, await outcomeOf(request));
  });
  app.use(
    (_request: Request, response: Response) => void response.status(405).set('Allow', 'GET, POST').end(),
  );
  app.use(refuse(options));
  return app;

  async function outcomeOf(request: Request): Promise<Outcome> {
    const event = parseEvent(request.headers, Buffer.isBuffer(request.body) ? request.body.toString() : '');
    const named = concernOf(event, options.adapterNamespace);
    if (named.is === 'malformed') throw new Malformed(named.why);
    const owner = 'job' in named && named.job && (await options.jobOwner?.(named.job));
    const concern: Concern = owner ? { is: 'mysql', ref: owner, trigger: `${event.type} Job` } : named;
    if (concern.is === 'nobody') {
      log.debug({ why: concern.why }, 'event ignored');
      return 'done';
    }
    if (event.type === RESYNC && concern.is === 'mysql') options.onResync?.(concern.ref);
    const { main, background } = jobsFor(concern);
    // its failure is in the log
    if (background) queue.enqueue(background, concern.trigger).catch(() => undefined);
    const outcome = queue
      .enqueue(main, concern.trigger, traceOf(request))
      .then(outcomeAfter, (): Outcome => 'retry');
    // the adapter sends one event at a time, so those of many MysqlDatabases coalesce only if it does not wait
    const isTenantEvent = concern.is === 'tenants' && ![RESYNC, NOTIFICATION].includes(event.type);
    if (promise === 'taken' && (waiting >= MOST_WAITING || isTenantEvent)) return soFar;
    waiting += 1;
    try {
      return await withinBudget(outcome, soFar, (spent) => later(replyBudget, spent));
    } finally {
      waiting -= 1;
    }
  }
}

/** Where tracing is on, Knative sends the trace with each event (W3C Trace Context). Its id in the log leads from there to the reconcile. */
const traceOf = ({ headers }: Request): string | undefined =>
  /^[0-9a-f]{2}-([0-9a-f]{32})-/.exec(String(headers.traceparent))?.[1];

function answer(response: Response, outcome: Outcome): void {
  if (outcome === 'retry') response.set('Retry-After', `${RETRY_AFTER}`);
  response.status(STATUS[outcome]).end();
}

/** Gives `late` when the budget is spent. The reconcile goes on after that answer, and a drain waits for it. */
async function withinBudget(
  outcome: Promise<Outcome>,
  late: Outcome,
  whenSpent: (spent: () => void) => () => void,
): Promise<Outcome> {
  const spent = Promise.withResolvers<Outcome>();
  const callOff = whenSpent(() => spent.resolve(late));
  try {
    return await Promise.race([outcome, spent.promise]);
  } finally {
    callOff();
  }
}

/**
 * A sender's fault is answered 400, also where express says 413: the adapter would send the event again after a 413. Our own fault is
 * answered 503 and never 500: the adapter would drop the event after a 500.
 */
const refuse =
  ({ log }: AppOptions): ErrorRequestHandler =>
  (error: unknown, request, response, _next) => {
    const status = typeof error === 'object' && error && 'status' in error ? Number(error.status) : 0;
    if (error instanceof Malformed || (status >= 400 && status < 500)) {
      const why = messageOf(error);
      log.warn({ why, path: request.path }, 'request refused');
      answer(response, 'malformed');
    } else {
      log.error({ err: error }, 'unexpected');
      answer(response, 'retry');
    }
  };

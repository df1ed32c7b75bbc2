/**
 * Observes every event request to the reconciler and its response, from any sender. It uses Node's
 * diagnostics channels, so the reconciler needs no hook for it.
 */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { STATUS } from '../../../runtime/server/response-status.ts';

export interface CompletedRequest {
  /** The request's `ce-type` header. Like `source` and `subject`, it is empty if the header is missing. */
  readonly type: string;
  readonly source: string;
  readonly subject: string;
  readonly status: number;
  readonly milliseconds: number;
}

/** Matches the `ce-source` of the operator's own senders: the API server, the members and the resync. */
const OWN_SOURCE = /^(https?:|\/mysql\/|mysql-operator\/)/;

/**
 * True if one of the operator's own senders made the request, and the reconciler accepted it or asked for it
 * again. Every change causes several such requests, and the result of the reconcile already shows a failure.
 */
export const isRoutine = ({ source, status }: CompletedRequest): boolean =>
  OWN_SOURCE.test(source) && [STATUS.done, STATUS.underWay, STATUS.retry].includes(status);

interface Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
}

/**
 * Calls back at the start and at the end of each POST request to the reconciler's `port`. Returns a function
 * that unsubscribes.
 */
export function observeReconcilerRequests(
  port: number,
  { begun, answered }: { readonly begun: () => void; readonly answered: (one: CompletedRequest) => void },
): () => void {
  const times = new WeakMap<IncomingMessage, number>();
  const isEvent = ({ method, socket }: IncomingMessage) => method === 'POST' && socket.localPort === port;
  const start = (message: unknown) => {
    const { request } = message as Exchange;
    if (!isEvent(request)) return;
    times.set(request, performance.now());
    begun();
  };
  const finish = (message: unknown) => {
    const { request, response } = message as Exchange;
    const since = times.get(request);
    if (since === undefined) return;
    const header = (name: string) => String(request.headers[name] ?? '');
    answered({
      type: header('ce-type'),
      source: header('ce-source'),
      subject: header('ce-subject'),
      status: response.statusCode,
      milliseconds: Math.round(performance.now() - since),
    });
  };
  subscribe('http.server.request.start', start);
  subscribe('http.server.response.finish', finish);
  return () => {
    unsubscribe('http.server.request.start', start);
    unsubscribe('http.server.response.finish', finish);
  };
}

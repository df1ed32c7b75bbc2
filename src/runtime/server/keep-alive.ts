/**
 * Knative ends a pod that has had no request for 30 s, with the requeues that it has planned. A request to the function's own Service counts as
 * traffic. One that fails costs only time: the resync takes over.
 */
import * as http from 'node:http';
import * as https from 'node:https';

/** Milliseconds. */
const EVERY = 5_000;

/** The returned function keeps the pod for another half minute. */
export function keepAlive(ownUrl: string, clock: () => Date): () => void {
  let sentAt = Number.NEGATIVE_INFINITY;
  return () => {
    const now = clock().getTime();
    if (now - sentAt < EVERY) return;
    sentAt = now;
    const url = new URL('/healthz', ownUrl);
    const { get } = url.protocol === 'https:' ? https : http;
    get(url, { agent: false, signal: AbortSignal.timeout(EVERY) }, (response) => response.resume()).on(
      'error',
      () => undefined,
    );
  };
}

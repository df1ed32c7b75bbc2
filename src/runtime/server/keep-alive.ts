/**
 * Knative ends a pod that has had no request for 30 s, with the requeues that it has planned. A request to the function's own Service counts as
 * traffic. One that fails costs only time: the resync takes over.
 */
import { send } from '../http/send.ts';

const EVERY_MS = 5_000;

/** The returned function keeps the pod for another half minute. */
export function keepAlive(ownUrl: string, clock: () => Date): () => void {
  let sentAt = Number.NEGATIVE_INFINITY;
  return () => {
    const now = clock().getTime();
    if (now - sentAt < EVERY_MS) return;
    sentAt = now;
    send(new URL('/healthz', ownUrl), { timeoutMs: EVERY_MS }).catch(() => undefined);
  };
}

/**
 * Keeps the pod running by sending requests to its own Knative Service. Knative stops a pod after 30 s
 * without a request, which would lose the scheduled requeues. A failed request only causes a delay, because
 * the resync picks the work up.
 */
import { send } from '../http/send-internal-request.ts';

const EVERY_MS = 5_000;

/**
 * Returns a function that postpones the pod's scale-down for about 30 s. It sends at most one request every 5
 * s.
 */
export function keepAlive(ownUrl: string, clock: () => Date): () => void {
  let sentAt = Number.NEGATIVE_INFINITY;
  return () => {
    const now = clock().getTime();
    if (now - sentAt < EVERY_MS) return;
    sentAt = now;
    send(new URL('/healthz', ownUrl), { timeoutMs: EVERY_MS }).catch(() => undefined);
  };
}

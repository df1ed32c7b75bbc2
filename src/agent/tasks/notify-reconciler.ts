/**
 * Notifies the reconciler when this member's state changes, and repeats the notification with backoff while
 * the member is unhealthy.
 */
import { Background } from './background-runner.ts';
import { type Context, doubledBackoff, type Task } from './task-types.ts';

export interface NotifyPort {
  /**
   * Posts an event to the reconciler, which may not be running. Rejects unless the event is accepted within
   * `timeout` milliseconds.
   */
  notifyOperator(timeout: number, signal: AbortSignal): Promise<void>;
}

/** The error for a request that could not connect, and therefore caused no load on the reconciler. */
export class Unreachable extends Error {
  override readonly name = 'Unreachable';
}

/** The timeout of one notification. */
const TIMEOUT_MS = 5_000;

export function notifying(
  context: Context,
  port: NotifyPort,
  publisher: { readonly writtenChangeCount: number },
): Task {
  const request = new Background();
  let notified = '';
  let deferred = '';
  let sentAt = 0;
  let backoff = context.repeat;
  let hasFailed = false;

  return ({ state, role, unreachable, now }) => {
    const isInTrouble = state !== 'ONLINE' || unreachable > 0;
    const currentState = `${state} ${role} ${isInTrouble} ${publisher.writtenChangeCount}`;
    const result = request.take();
    if (result) hasFailed = !result.ok;
    // Do not back off while the reconciler is unreachable, because this notification may be its only signal
    // that a network partition has ended.
    if (isInTrouble && result?.ok === false && result.error instanceof Unreachable) backoff = context.repeat;
    if (currentState !== notified) {
      // Delay the notification by one iteration of the agent's loop, so that a new primary can update the
      // pods' role labels without conflicting with a reconcile.
      if (!isInTrouble && context.published('routing') === 'ok' && deferred === '') {
        deferred = currentState;
        return;
      }
      if (request.isRunning) return;
      notified = currentState;
      deferred = '';
      backoff = context.repeat;
    } else {
      deferred = '';
      if (!(isInTrouble || hasFailed) || request.isRunning || now - sentAt < backoff) return;
      backoff = doubledBackoff(backoff);
    }
    sentAt = now;
    request.start((signal) => port.notifyOperator(TIMEOUT_MS, signal));
  };
}

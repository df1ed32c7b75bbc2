/** Asks for a reconcile, which grants the probe to a new account, or logs in with a password that the pod lacks. */
import { notify } from '../doorbell/function.ts';
import type { PoolerSettings } from './settings.ts';

const [FIRST_PAUSE_MS, LONGEST_PAUSE_MS] = [2_000, 3_600_000];
/** A cause that has rested for this long after its pause counts as new. */
const FORGET_AFTER_MS = 60_000;
const MOST_CAUSES = 1_000;

/** A cause that lasts, such as a follower without the probe, must not keep the function from scaling to zero. */
export function notifying({ notifyUrl, mysql }: PoolerSettings): (cause: string) => void {
  const causes = new Map<string, { readonly at: number; readonly pauseMs: number }>();
  let sentAt = Number.NEGATIVE_INFINITY;
  return (cause) => {
    const now = performance.now();
    const last = causes.get(cause);
    if (!notifyUrl || now - sentAt < FIRST_PAUSE_MS || (last && now - last.at < last.pauseMs)) return;
    const lasts = last && now - last.at < 2 * last.pauseMs + FORGET_AFTER_MS;
    if (causes.size >= MOST_CAUSES) causes.clear();
    causes.set(cause, {
      at: now,
      pauseMs: lasts ? Math.min(2 * last.pauseMs, LONGEST_PAUSE_MS) : FIRST_PAUSE_MS,
    });
    sentAt = now;
    void notify({ notifyUrl, mysql });
  };
}

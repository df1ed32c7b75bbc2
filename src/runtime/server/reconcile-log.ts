/** Runs each reconcile under a deadline, and logs one line about it. */
import type { Logger } from 'pino';
import { type MysqlRef, refKey } from '../../api/names.ts';
import { Permanent, Retryable } from '../../errors.ts';
import type { ReconcileResult } from './result.ts';

export type Reconcile = (ref: MysqlRef, signal: AbortSignal) => Promise<ReconcileResult>;

/** What the queue calls for each reconcile. `deadline`: in milliseconds; without it, a cluster that hangs would keep its place for ever. */
export function logged(reconcile: Reconcile, log: Logger, deadline: number) {
  return async (ref: MysqlRef, trigger: string, trace?: string): Promise<ReconcileResult> => {
    const started = performance.now();
    const tell = (result: Partial<ReconcileResult>, error?: unknown) =>
      log[error || result.failure ? 'warn' : 'info'](
        {
          cluster: refKey(ref),
          uid: result.uid,
          trigger,
          trace_id: trace,
          state: result.state,
          writes: result.writes,
          ms: Math.round(performance.now() - started),
          ...(result.failure ? { failure: result.failure.message } : {}),
          ...(error ? { err: error } : {}),
        },
        result.message ?? 'pass failed',
      );
    try {
      const result = await reconcile(ref, AbortSignal.timeout(deadline));
      tell(result);
      return result;
    } catch (error) {
      if (!(error instanceof Retryable || error instanceof Permanent)) {
        tell({}, error);
        throw error;
      }
      const result: ReconcileResult = {
        state: 'Unknown',
        message: error.message,
        uid: undefined,
        writes: 0,
        again: false,
        failure: error,
      };
      tell(result);
      return result;
    }
  };
}

/** Gives each reconcile an AbortSignal as its deadline, and logs one line about its result. */
import type { Logger } from 'pino';
import { Permanent, Retryable } from '../../errors.ts';
import { keyOfJob, type QueueJob } from '../event/queue-job-types.ts';
import type { ReconcileResult } from './reconcile-result.ts';

type RunJob = (job: QueueJob, signal: AbortSignal) => Promise<ReconcileResult>;

/**
 * Wraps `run` so that each job logs one line, and a thrown Retryable or Permanent error becomes a failed
 * result. Each job gets a signal that aborts after `deadline` milliseconds, so that a hung Mysql does not
 * occupy a worker forever. The job must honour that signal, because nothing else interrupts it.
 */
export function withDeadlineAndLog(run: RunJob, log: Logger, deadline: number) {
  return async (job: QueueJob, trigger: string, trace?: string): Promise<ReconcileResult> => {
    const started = performance.now();
    const logResult = (result: Partial<ReconcileResult>, error?: unknown) =>
      log[error || result.failure ? 'warn' : 'info'](
        {
          cluster: keyOfJob(job),
          uid: result.uid,
          trigger,
          trace_id: trace,
          state: result.state,
          writes: result.writes,
          ms: Math.round(performance.now() - started),
          ...(result.failure ? { failure: result.failure.message } : {}),
          ...(error ? { err: error } : {}),
        },
        result.message ?? 'reconcile failed',
      );
    try {
      const result = await run(job, AbortSignal.timeout(deadline));
      logResult(result);
      return result;
    } catch (error) {
      if (!(error instanceof Retryable || error instanceof Permanent)) {
        logResult({}, error);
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
      logResult(result);
      return result;
    }
  };
}

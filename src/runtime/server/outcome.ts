/**
 * How the function answers an event. After a 503, Knative's adapter sends the event again (6 times in about 3 s). After a 400 it drops the
 * event. It would also drop it after a 500 or 409, so the function never answers with these. No answer has a body: behind a Broker, a body
 * that is not a CloudEvent counts as a failure.
 */
export type Outcome =
  /** Nobody needs to send the event again: its reconcile has ended, or still runs after the reply budget, or there was nothing to do. */
  | 'done'
  /** The function is at work and goes on by itself. Only a sender that waits for the end needs to ask again. */
  | 'underWay'
  /** The reconcile could not be finished: the sender should send the event again. */
  | 'retry'
  /** The request is rejected, and would be rejected every time. */
  | 'malformed';

export const STATUS: Readonly<Record<Outcome, number>> = {
  done: 204,
  underWay: 202,
  retry: 503,
  malformed: 400,
};

/** Seconds that a sender should wait before it tries again. The resync does, the adapter does not. */
export const RETRY_AFTER = 1;

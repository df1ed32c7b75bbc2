/** Defines the possible responses to an event, and their HTTP status codes. */

/**
 * The response to an event. Knative's adapter resends an event after a 503 (6 times in about 3 s), and drops
 * it after a 400. It would also drop the event after a 500 or 409, so those are never sent. No response has a
 * body, because a Broker treats a body that is not a CloudEvent as a failure.
 */
export type Outcome =
  /**
   * The event need not be resent: its reconcile has ended or continues in the background, or there was
   * nothing to do.
   */
  | 'done'
  /**
   * The work continues in the background. The sender needs to resend the event only to learn when it has
   * ended.
   */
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

/** The value of the Retry-After header, in seconds. The resync honours it, but Knative's adapter does not. */
export const RETRY_AFTER_SECONDS = 1;

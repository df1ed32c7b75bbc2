/**
 * The errors with which a call to the Kubernetes API or to a member can fail.
 * src/runtime/server/cloudevent-http-handler.ts turns `Retryable` and `Permanent` into an HTTP response, and
 * src/controller/report/conditions.ts turns them into a condition.
 */

interface Details {
  readonly cause?: unknown;
  /** HTTP status or MySQL error number, for logs and tests. */
  readonly code?: number;
}

/**
 * A failure after which the same call may succeed later, such as a conflict, a timeout, an overload or a
 * broken connection.
 */
export class Retryable extends Error {
  override readonly name = 'Retryable';
  readonly code: number | undefined;
  constructor(message: string, { cause, code }: Details = {}) {
    super(message, { cause });
    this.code = code;
  }
}

/**
 * A failure that a retry alone cannot cure, such as a refusal by validation, RBAC, a quota or admission
 * control.
 */
export class Permanent extends Error {
  override readonly name = 'Permanent';
  readonly code: number | undefined;
  constructor(message: string, { cause, code }: Details = {}) {
    super(message, { cause });
    this.code = code;
  }
}

export type Failure = Retryable | Permanent;

/** Returns the error if it is Retryable or Permanent. Any other error indicates a bug, and is rethrown. */
export function asFailure(error: unknown): Failure {
  if (error instanceof Retryable || error instanceof Permanent) return error;
  throw error;
}

/**
 * A MySQL server or its container is temporarily unavailable. `cause` holds the connection's error, if there
 * was one.
 */
export class Disconnected extends Error {
  override readonly name = 'Disconnected';
}

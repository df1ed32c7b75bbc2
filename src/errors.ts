/**
 * The two ways in which a call to the cluster or to a member can fail. src/runtime/server/app.ts turns them into an HTTP answer,
 * src/controller/report/conditions.ts into a condition.
 */

interface Details {
  readonly cause?: unknown;
  /** HTTP status or MySQL error number, for logs and tests. */
  readonly code?: number;
}

/** The same call may succeed later: after a conflict, a timeout, an overload or a broken connection. */
export class Retryable extends Error {
  override readonly name = 'Retryable';
  readonly code: number | undefined;
  constructor(message: string, { cause, code }: Details = {}) {
    super(message, { cause });
    this.code = code;
  }
}

/** The same call fails until somebody changes something: validation, RBAC, a quota or admission has refused it. */
export class Permanent extends Error {
  override readonly name = 'Permanent';
  readonly code: number | undefined;
  constructor(message: string, { cause, code }: Details = {}) {
    super(message, { cause });
    this.code = code;
  }
}

export type Failure = Retryable | Permanent;

/** Throws any other error again: that is a bug. */
export function asFailure(error: unknown): Failure {
  if (error instanceof Retryable || error instanceof Permanent) return error;
  throw error;
}

/** A server or its container cannot be asked just now. The error of the connection, if any, is the cause. */
export class Disconnected extends Error {
  override readonly name = 'Disconnected';
}

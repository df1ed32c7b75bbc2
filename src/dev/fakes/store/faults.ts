/** What can go wrong with a store, on order. */

/**
 * - forbidden, quota, full, busy, throttled: an answer in the words of S3, and nothing is done. The words for `quota` and `full` are those of
 *   versitygw.
 * - idp: STS cannot reach the cluster's OIDC provider.
 * - cut: the connection is closed, and nothing is done.
 * - lost: everything is done, and the connection is closed in place of an answer.
 * - half: the answer ends in the middle of its body, which is shorter than its Content-Length says.
 * - stalled: the same, but the connection stays open, and nothing more comes.
 * - late: the answer begins with 200 and has an error in its body, as Amazon's when it could not put the parts together.
 * - silent: the request is taken, and no answer comes.
 * - a number: everything is done as usual, but so many milliseconds later.
 */
export type Fault = keyof typeof REFUSALS | 'cut' | 'lost' | 'half' | 'stalled' | 'late' | 'silent' | number;

export interface Asked {
  readonly method: string;
  /** Empty: the bucket itself. */
  readonly key: string;
  readonly query: URLSearchParams;
}

export interface Injection {
  /** How many requests fail. Default: one. */
  readonly times?: number;
  /** Which requests fail. Default: all. */
  readonly when?: (request: Asked) => boolean;
}

export const REFUSALS = {
  forbidden: [403, 'AccessDenied', 'Access Denied'],
  quota: [403, 'QuotaExceeded', 'Your request was denied due to quota exceeded.'],
  full: [507, 'InsufficientStorage', 'No space left on device.'],
  busy: [503, 'SlowDown', 'Please reduce your request rate.'],
  idp: [400, 'IDPCommunicationError', 'The identity provider could not be reached.'],
  throttled: [429, 'TooManyRequests', 'Please reduce your request rate.'],
} as const satisfies Record<string, readonly [status: number, code: string, message: string]>;

export class Faults {
  #injections: { readonly fault: Fault; readonly when: (request: Asked) => boolean; left: number }[] = [];

  injection(fault: Fault, { times = 1, when = () => true }: Injection): void {
    this.#injections.push({ fault, when, left: times });
  }

  /** The first order that is open and matches. */
  next(request: Asked): Fault | undefined {
    const injection = this.#injections.find(({ left, when }) => left > 0 && when(request));
    if (injection) injection.left -= 1;
    return injection?.fault;
  }

  end(): void {
    this.#injections = [];
  }
}

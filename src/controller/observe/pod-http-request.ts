/**
 * Sends an HTTP request to one of the operator's programs in a user's namespace. Users can replace those
 * pods, so the response is limited in size and time.
 */
import { send } from '../../runtime/http/send-internal-request.ts';

const MAX_RESPONSE_BYTES = 1_024;

export interface PodRequest {
  readonly address: string;
  readonly port: number;
  readonly path: string;
  /** The request's timeout, in milliseconds. */
  readonly timeout: number;
  readonly maxBytes?: number;
}

/** Returns the pod's JSON response, or undefined if the request fails in any way. */
export const queryPod = (
  { address, port, path, timeout, maxBytes = MAX_RESPONSE_BYTES }: PodRequest,
  signal: AbortSignal,
): Promise<Readonly<Record<string, unknown>> | undefined> =>
  send({ host: address, port, path }, { timeoutMs: timeout, signal, maxBodyBytes: maxBytes })
    .then(({ status, body }) => (status === 200 && JSON.parse(body)) || undefined)
    .catch(() => undefined);

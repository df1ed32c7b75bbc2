/** Asks one of the operator's own programs in a tenant's pod. Tenants can replace those, so the answer is bounded in size and time. */
import { send } from '../../runtime/http/send.ts';

const MAX_ANSWER_BYTES = 1_024;

export interface Question {
  readonly address: string;
  readonly port: number;
  readonly path: string;
  /** Milliseconds. */
  readonly timeout: number;
  readonly maxBytes?: number;
}

/** Undefined when nobody answers with an object. */
export const askPod = (
  { address, port, path, timeout, maxBytes = MAX_ANSWER_BYTES }: Question,
  signal: AbortSignal,
): Promise<Readonly<Record<string, unknown>> | undefined> =>
  send({ host: address, port, path }, { timeoutMs: timeout, signal, maxBodyBytes: maxBytes })
    .then(({ status, body }) => (status === 200 && JSON.parse(body)) || undefined)
    .catch(() => undefined);

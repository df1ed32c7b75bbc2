/** Asks one of the operator's own programs in a tenant's pod. Tenants can replace those, so the answer is bounded in size and time. */
import { get } from 'node:http';

/** Bytes of an answer. */
const LONGEST = 1_024;

export interface Question {
  readonly address: string;
  readonly port: number;
  readonly path: string;
  /** Milliseconds. */
  readonly timeout: number;
}

/** Undefined when nobody answers with an object. Not by fetch, which a cold function would have to load first. */
export const askPod = (
  { address, port, path, timeout }: Question,
  caller: AbortSignal,
): Promise<Readonly<Record<string, unknown>> | undefined> =>
  new Promise((resolve) => {
    const signal = AbortSignal.any([caller, AbortSignal.timeout(timeout)]);
    get({ host: address, port, path, signal, agent: false }, async (response) => {
      try {
        let body = '';
        for await (const chunk of response) {
          body += chunk;
          if (body.length > LONGEST) return resolve(undefined);
        }
        resolve((response.statusCode === 200 && JSON.parse(body)) || undefined);
      } catch {
        resolve(undefined);
      }
    }).on('error', () => resolve(undefined));
  });

/** Requests to the function. Without the CloudEvents SDK, which would add a third to this program's memory. */
import { randomUUID } from 'node:crypto';
import { type OutgoingHttpHeaders, request } from 'node:http';
import { NOTIFICATION } from '../runtime/event/concern.ts';
import type { Settings } from './settings.ts';

/** Milliseconds: enough for a cold start. */
const NOTIFY_TIMEOUT = 10_000;
/** Milliseconds. It is the function that asks, so it runs. */
const CHECK_TIMEOUT = 1_000;

export const notify = ({ notifyUrl, mysql }: Settings): Promise<boolean> =>
  succeeds(notifyUrl, 'POST', NOTIFY_TIMEOUT, {
    'ce-specversion': '1.0',
    'ce-type': NOTIFICATION,
    'ce-source': `/mysql/${mysql}/doorbell`,
    'ce-id': randomUUID(),
    'ce-subject': mysql,
  });

/** No notification: its answer would wait for the reconcile that asks. */
export const reachesFunction = ({ notifyUrl }: Settings): Promise<boolean> =>
  succeeds(new URL('/healthz', notifyUrl).href, 'GET', CHECK_TIMEOUT);

const succeeds = (
  url: string,
  method: string,
  timeout: number,
  headers: OutgoingHttpHeaders = {},
): Promise<boolean> =>
  new Promise((resolve) => {
    request(url, { method, headers, agent: false, signal: AbortSignal.timeout(timeout) }, (response) => {
      resolve((response.statusCode ?? 500) < 300);
      response.destroy();
    })
      .on('error', () => resolve(false))
      .end();
  });

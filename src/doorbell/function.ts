/** Requests to the function. */
import { NOTIFICATION } from '../runtime/event/concern.ts';
import { eventHeaders } from '../runtime/event/headers.ts';
import { type HttpRequest, send } from '../runtime/http/send.ts';
import type { DoorbellSettings } from './settings.ts';

/** Enough for a cold start. */
const NOTIFY_TIMEOUT_MS = 10_000;
/** It is the function that asks, so it runs. */
const CHECK_TIMEOUT_MS = 1_000;

export const notify = ({
  notifyUrl,
  mysql,
}: Pick<DoorbellSettings, 'notifyUrl' | 'mysql'>): Promise<boolean> =>
  succeeds(new URL(notifyUrl), {
    method: 'POST',
    headers: eventHeaders({ type: NOTIFICATION, source: `/mysql/${mysql}/doorbell`, subject: mysql }),
    timeoutMs: NOTIFY_TIMEOUT_MS,
  });

/** No notification: its answer would wait for the reconcile that asks. */
export const reachesFunction = ({ notifyUrl }: DoorbellSettings): Promise<boolean> =>
  succeeds(new URL('/healthz', notifyUrl), { timeoutMs: CHECK_TIMEOUT_MS });

const succeeds = (url: URL, request: HttpRequest): Promise<boolean> =>
  send(url, request).then(
    ({ ok }) => ok,
    () => false,
  );

/** Posts a CloudEvent about this member's Mysql. */
import { randomUUID } from 'node:crypto';
import { eventHeaders } from '../../runtime/event/headers.ts';
import { NOTIFICATION } from '../../runtime/event/route-to-mysql.ts';
import { NotConnected, send } from '../../runtime/http/send-internal-request.ts';
import { type NotifyPort, Unreachable } from '../tasks/notify-reconciler.ts';
import { readLine } from './pod-local-file-io.ts';
import type { AgentSettings } from './settings-from-env.ts';

/**
 * Posts a CloudEvent to the URL that the ConfigMap has under `key`. Returns the HTTP status if it is 2xx, and
 * throws otherwise.
 */
export async function post(
  { folders, namespace, cluster, pod }: AgentSettings,
  key: 'nudge-url' | 'archive-url',
  timeoutMs: number,
  signal: AbortSignal,
): Promise<number> {
  const headers = eventHeaders({
    type: NOTIFICATION,
    source: `/mysql/${namespace}/${cluster}/${pod}`,
    id: `${namespace}-${pod}-${randomUUID()}`,
    subject: `${namespace}/${cluster}`,
  });
  const url = new URL(readLine(folders.config, key));
  const { ok, status } = await send(url, { method: 'POST', headers, timeoutMs, signal }).catch((error) => {
    throw error instanceof NotConnected ? new Unreachable(error.message) : error;
  });
  if (!ok) throw new Error(`the answer was ${status}`);
  return status;
}

export const notifyPort = (settings: AgentSettings): NotifyPort => ({
  notifyOperator: async (timeout, signal) => void (await post(settings, 'nudge-url', timeout, signal)),
});

/**
 * Wakes a sleeping Mysql by annotating it. The plugin reaches members through `kubectl exec`, which bypasses
 * the proxy (the doorbell) that wakes a Mysql for ordinary clients.
 */
import type { Mysql } from '../api/mysql.ts';
import { ANNOTATION } from '../api/object-names-labels-and-ports.ts';
import type { Kubectl } from './client/kubectl.ts';
import { stateMessageOf, waitFor } from './client/poll-until-done.ts';

export async function ensureAwake(kubectl: Kubectl, name: string): Promise<Mysql> {
  const read = (): Promise<Mysql> => kubectl.json<Mysql>('get', 'mysql', name);
  const mysql = await read();
  if (!mysql.status?.sleep?.phase || mysql.spec.paused) return mysql;
  console.error(`${name} is asleep: waking it`);
  await kubectl.text(['annotate', 'mysql', name, '--overwrite', `${ANNOTATION.wake}=true`]);
  return waitFor({
    read,
    seconds: 180,
    isDone: (live) =>
      live.status?.primary && (live.status.sleep?.phase ?? 'Waking') === 'Waking' ? live : undefined,
    progress: stateMessageOf,
  });
}

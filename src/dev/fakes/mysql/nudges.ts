/** Stands for the watch in each pod: it posts a nudge when its member has another role, sees a peer UNREACHABLE, or is not ONLINE. */
import { NOTIFICATION } from '../../../runtime/event/concern.ts';
import type { GroupModel } from './model.ts';
import type { Server } from './server.ts';

export interface NotificationOptions {
  readonly model: GroupModel;
  /** Posts a nudge for the Mysql. It handles its own failures: a nudge may be lost. */
  readonly send: (namespace: string, cluster: string) => void;
}

/** Milliseconds until a member in trouble repeats its nudge without news. The pause doubles each time, up to REPEAT_MOST. */
const REPEAT = 10_000;
const REPEAT_MOST = 300_000;

/** The returned function checks all servers once; call it at regular times with the time in milliseconds. */
export function notifying({ model, send }: NotificationOptions): (now: number) => void {
  const said = new Map<Server, { what: string; at: number; pause: number }>();
  const servers = new Set<Server>();
  model.onChange((server) => servers.add(server));
  return (now) => {
    for (const server of servers) {
      if (model.server(server.namespace, server.pod) !== server) {
        servers.delete(server);
        said.delete(server);
        continue;
      }
      if (!server.answers) continue;
      const peers = server.peersAt(model.now, model.times.unreachable);
      const trouble = server.state !== 'ONLINE' || peers.some((peer) => peer.state === 'UNREACHABLE');
      const what = `${server.state} ${server.role ?? ''} ${trouble} ${server.keylessTables}`;
      const last = said.get(server);
      const isNews = last?.what !== what;
      if (!isNews && !(trouble && now - last.at >= last.pause)) continue;
      said.set(server, { what, at: now, pause: isNews ? REPEAT : Math.min(last.pause * 2, REPEAT_MOST) });
      send(server.namespace, server.cluster);
    }
  };
}

/** The headers that the watch in a real pod sends (src/mysql/scripts/agent-lib.sh). */
export const notificationHeaders = (
  namespace: string,
  cluster: string,
  id: string,
): Record<string, string> => ({
  'ce-specversion': '1.0',
  'ce-type': NOTIFICATION,
  'ce-source': `/mysql/${namespace}/${cluster}`,
  'ce-id': id,
  'ce-subject': `${namespace}/${cluster}`,
});

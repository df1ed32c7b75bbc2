/** Whether a member is behind the read Service, and which of its sessions can end without losing work. */
import { LABEL } from '../../api/names.ts';
import { killSession } from '../../mysql/group/server-sessions.ts';
import type { StaleReadersPort } from '../tasks/applier/stale-readers.ts';
import type { Pod } from './pod.ts';
import { routingPort } from './routing.ts';
import { APPLICATIONS, sessionsPort } from './sessions.ts';

const IDLE = `${APPLICATIONS} AND PROCESSLIST_COMMAND = 'Sleep'
  AND PROCESSLIST_ID NOT IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX)
  AND THREAD_ID NOT IN (SELECT IFNULL(OWNER_THREAD_ID, 0) FROM performance_schema.metadata_locks)`;

export function staleReadersPort(pod: Pod): StaleReadersPort {
  const routing = routingPort(pod);
  const rows = (query: string) => pod.server.rows(query);
  const idsOf = async (query: string) => (await rows(query)).map(({ id }) => Number(id));

  return {
    routeLag: sessionsPort(pod).routeLag,
    async isInReadService(signal) {
      if (!routing.isEnabled() || !routing.token()) return undefined;
      const own = await routing.withApi(signal, (api) => api.getPod(pod.pod)).catch(() => undefined);
      return own && own.labels[LABEL.reads] === 'true';
    },
    async sessions() {
      const all = await idsOf(APPLICATIONS);
      const idle = new Set(await idsOf(IDLE));
      return all.map((id) => ({ id, isIdle: idle.has(id) }));
    },
    kill: (session) => killSession(rows, session),
  };
}

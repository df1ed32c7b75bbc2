/** Finds a running START or STOP GROUP_REPLICATION statement, and kills a server that hangs in one. */

import { JOIN_OR_LEAVE } from '../../mysql/group/start-stop-sql.ts';
import { KILLED } from '../../mysql/sessions/filters.ts';
import type { HangPort } from '../tasks/restart-on-hung-join-or-leave.ts';
import { killServer, serverPid } from './kill-server.ts';
import type { PodContext } from './shared-dependencies.ts';

export const hangPort = (pod: PodContext): HangPort => ({
  async joinOrLeave() {
    const [running] = await pod.server.rows(JOIN_OR_LEAVE);
    if (!running) return undefined;
    const killed = await pod.server.rows(KILLED);
    return { isLeaving: running.doing === 'leave', isCancelled: killed.some(({ id }) => id === running.id) };
  },
  pid: () => serverPid(pod),
  kill: (pid) => killServer(pod, pid),
});

import type { SessionsPort } from '../../../../agent/tasks/sessions.ts';
import type { Pod } from './pod.ts';
import { connected } from './session.ts';

/** A modelled client writes outside its session, so none is known as refused. */
export const sessionsPort = (pod: Pod): SessionsPort => ({
  routeLag: 2_000,
  roleLabel: () => pod.mounts.role,
  refusedWrites: async () => undefined,
  async closeSessions(which) {
    const { sessions, believesWritable, isReadOnly } = connected(pod);
    const count = which === 'all' && (isReadOnly || !believesWritable) ? sessions.open.size : 0;
    if (count > 0) sessions.open.clear();
    pod.acted();
    return count;
  },
});

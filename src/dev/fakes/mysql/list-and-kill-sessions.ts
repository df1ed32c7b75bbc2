/** Implements `ServerSessions`, which lists and kills long-running sessions, for a simulated server. */

import type { ServerSessions } from '../../../mysql/activity/kill-overdue-switchover-blockers.ts';
import type { GroupModel } from './group-replication-model.ts';
import type { Server } from './server.ts';

/**
 * Returns access to the sessions of the server that `connect` returns. `connect` must throw if the server
 * does not respond.
 */
export const modelledSessions = (model: GroupModel, connect: () => Server): ServerSessions => ({
  activities: async () => connect().sessions.activitiesAt(model.now),
  isPrimary: async () => connect().role === 'PRIMARY',
  kill: async (all) => all.filter(({ id }) => connect().sessions.kill(id)),
});

import type { ServerSessions } from '../../../mysql/activity/ending.ts';
import type { GroupModel } from './model.ts';
import type { Server } from './server.ts';

/** `connect` throws when the server does not answer. */
export const modelledSessions = (model: GroupModel, connect: () => Server): ServerSessions => ({
  activities: async () => connect().sessions.activitiesAt(model.now),
  isPrimary: async () => connect().role === 'PRIMARY',
  kill: async (all) => all.filter(({ id }) => connect().sessions.kill(id)),
});

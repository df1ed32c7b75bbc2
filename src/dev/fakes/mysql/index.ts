/** A model of MySQL servers in Group Replication, in memory. */

export { modelledTenants } from './apply-tenant-plan.ts';
export { logsOf } from './binary-logs.ts';
export type { SessionActivity } from './client-session-state.ts';
export type { ExternalSource } from './external-source.ts';
export { GroupModel, type ModelOptions, versionOf } from './group-replication-model.ts';
export { modelledSessions } from './list-and-kill-sessions.ts';
export { SimulatedMembersClient } from './member-admin-client.ts';
export { PURGED, TOO_LARGE, UNREACHABLE } from './replication-channels.ts';
export type { Rows, SavedVolume, Server } from './server.ts';

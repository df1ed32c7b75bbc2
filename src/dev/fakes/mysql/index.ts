/** A model of MySQL servers in Group Replication, in memory. */

export { logsOf } from './binary-logs.ts';
export { PURGED, TOO_LARGE, UNREACHABLE } from './channels.ts';
export type { ExternalSource } from './external-source.ts';
export { ModelMembers } from './members.ts';
export { GroupModel, type ModelOptions, versionOf } from './model.ts';
export type { Rows, SavedVolume, Server } from './server.ts';
export { modelledSessions } from './server-sessions.ts';
export type { SessionActivity } from './sessions.ts';
export { modelledTenants } from './tenants.ts';

/** Reads a member report, which is the member's own state and its view of the group, in one session. */

import { parseAppliedUsersRecord } from '../accounts/applied-users-record.ts';
import { settingsDigest } from '../config/read-binlog-replay-settings.ts';
import { readSettings } from '../config/read-safety-settings.ts';
import { applierReport } from '../group/applier-error.ts';
import { IS_CATCHING_UP } from '../group/catch-up-state.ts';
import { failedCloneWithDataIntact, type LastClone, lastClone } from '../group/clone-status-and-threshold.ts';
import { IS_TAKING_OVER } from '../group/detect-unfinished-election.ts';
import { isFenced } from '../group/keep-primary-read-only.ts';
import { asGroupOfOne, IS_STANDALONE } from '../group/standalone.ts';
import { diagnoseStart } from '../group/start-diagnosis.ts';
import { JOIN_OR_LEAVE, START } from '../group/start-stop-sql.ts';
import type {
  MemberReport,
  MemberRole,
  MemberState,
  Peer,
  StartFailures,
  SuccessfulReport,
} from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { Row } from '../sql/queryable.ts';
import { NEVER_WAIT_FOR_GROUP } from '../sql/session-init-sql.ts';
import { readAgentValues } from './agent-values.ts';
import { readBlocker } from './find-write-blocker.ts';
import { CONNECTION_COLUMNS, readConnections } from './read-connection-limits.ts';
import { readRecovery } from './read-recovery.ts';

export async function readReport(
  name: string,
  session: MemberSession,
  duringBootstrap = false,
): Promise<MemberReport> {
  const { server, dialect, version, uuid } = session;
  const [, [self], [running], peers] = await Promise.all([
    dialect.users && server.query(NEVER_WAIT_FOR_GROUP).catch(() => undefined),
    server.rows(
      `SELECT @@global.gtid_executed AS executed, @@global.gtid_purged AS purged, @@global.super_read_only AS readonly, NOT @@global.read_only AS writable, @@report_host AS host, ${IS_STANDALONE} AS marked, ${IS_CATCHING_UP} AS behind,` +
        CONNECTION_COLUMNS,
    ),
    server.rows(JOIN_OR_LEAVE),
    peersOf(session),
  ]);
  // Report a member that runs STOP GROUP_REPLICATION as not responding, instead of as OFFLINE. Its group view
  // cannot be read until the statement ends, and the group may still count it as a member.
  if (running?.doing === 'leave')
    return { answered: false, name, why: 'is leaving its group', busy: 'leaving' };
  const listed = peers.find((peer) => peer.uuid === uuid);
  const up = listed !== undefined && listed.state !== 'OFFLINE';
  // Outside a group, the query for the view id would block until a failing join ends.
  const isInView = up && listed.state !== 'ERROR';
  const viewId = isInView ? await viewOf(session, duringBootstrap && peers.length === 1) : undefined;
  const [[channel], [attribute], clone, agent, fenced] = await Promise.all([
    server.rows(
      'SELECT RECEIVED_TRANSACTION_SET AS received FROM performance_schema.replication_connection_status' +
        " WHERE CHANNEL_NAME = 'group_replication_applier'",
    ),
    dialect.users ? server.rows(dialect.users) : [],
    lastClone(session),
    readAgentValues(session),
    isFenced(session),
  ]);
  const standalone = !up && Number(self?.marked) === 1 ? asGroupOfOne(uuid, String(self?.host)) : undefined;
  const own = standalone ?? listed;
  const recovery = await readRecovery(session, own?.state, Number(self?.behind) === 1);
  const isCatchingUp = recovery.catchUp?.isApplying;
  const failures = await failuresOf(session, { state: own?.state, isCatchingUp, self, clone });
  const starting = own?.state !== 'ONLINE' && (await isStarting(session));
  const isUnwatched = own?.state === 'ONLINE' && own.role === 'PRIMARY' && agent.blocker === undefined;
  const blocker = isUnwatched ? await readBlocker(session) : undefined;
  const connections = await readConnections(server, { self, state: own?.state, agent, blocker });
  // An error here must not fail the rest of the report.
  const replaySettings =
    own?.role === 'PRIMARY' ? await settingsDigest(session).catch(() => undefined) : undefined;
  const settings = await readSettings(session);
  return {
    answered: true,
    name,
    uuid,
    version,
    state: own?.state ?? 'OFFLINE',
    role: own?.role,
    viewId,
    peers: up ? peers : [],
    ...standalone,
    executed: compactGtids(self?.executed),
    ...(self?.purged ? { purged: compactGtids(self.purged) } : {}),
    received: compactGtids(channel?.received),
    superReadOnly: Number(self?.readonly) === 1,
    ...(Number(self?.readonly) === 1 && Number(self?.writable) === 1 && { becomingReadOnly: true }),
    fenced,
    ...(fenced && (await electionOf(session, own?.role))),
    ...(starting && { starting }),
    ...(!up && running?.doing === 'join' && { joining: true }),
    cloning: clone.running,
    ...clone.progress,
    ...recovery,
    halfCloned: clone.hasDroppedData,
    clonedAt: clone.completedAt,
    ...failedCloneWithDataIntact(clone),
    agent,
    settings,
    ...connections,
    ...(blocker ? { blocker } : {}),
    ...(replaySettings && { replaySettings }),
    users: parseAppliedUsersRecord(attribute?.users),
    ...(Number(attribute?.tenants) === 1 && { hasTenants: true }),
    ...failures,
  };
}

interface OwnState {
  readonly state: MemberState | undefined;
  readonly isCatchingUp: boolean | undefined;
  readonly self: Row | undefined;
  readonly clone: LastClone;
}

/** Returns why the member has failed to start, to apply a transaction or to clone. */
async function failuresOf(
  session: MemberSession,
  { state, isCatchingUp, self, clone }: OwnState,
): Promise<Pick<SuccessfulReport, 'refused' | 'trouble' | 'applierError'>> {
  // The server remembers earlier failures until Group Replication starts, which may be hours away.
  if (isCatchingUp) return { refused: undefined, trouble: '' };
  const start = state === 'ONLINE' ? undefined : await diagnoseStart(session, state === 'RECOVERING');
  const ofClone = clone.failure && `clone failed: ${clone.failure}`;
  return {
    refused: clone.hasDroppedData ? failedClone(clone) : start?.refused,
    trouble: start && !clone.hasDroppedData && !clone.running ? start.trouble : ofClone,
    ...(await applierReport(session, state, compactGtids(self?.executed), clone)),
  };
}

const electionOf = async ({ server }: MemberSession, role: MemberRole | undefined) =>
  role === 'PRIMARY' &&
  (await server.value(`SELECT ${IS_TAKING_OVER}`)) === '1' &&
  ({ electing: true } as const);

/**
 * Returns the member's view id. The real id cannot be read until START returns, so a bootstrapping member
 * gets a made-up one. That is safe because no other member shares its view.
 */
async function viewOf(session: MemberSession, mayBeBootstrapping: boolean): Promise<string | undefined> {
  if (mayBeBootstrapping && (await isStarting(session))) return `${session.uuid}:1`;
  const [row] = await session.server.rows(session.dialect.view);
  return row?.view ? String(row.view) : undefined;
}

/**
 * True while any session runs START GROUP_REPLICATION. Another reconciler process may have sent it, and the
 * server continues even if that process has exited.
 */
export async function isStarting({ server }: MemberSession): Promise<boolean> {
  const running = await server.rows(
    `SELECT 1 AS running FROM performance_schema.threads WHERE PROCESSLIST_INFO = '${START}' AND PROCESSLIST_COMMAND = 'Query'`,
  );
  return running.length > 0;
}

/** Returns the member's own state in its group, or OFFLINE if the server knows of no group. */
export const ownState = async (session: MemberSession): Promise<MemberState> =>
  (await peersOf(session)).find((peer) => peer.uuid === session.uuid)?.state ?? 'OFFLINE';

const peersOf = async ({ server, dialect }: MemberSession): Promise<Peer[]> =>
  // A server that has never been in a group lists one member without an id.
  (await server.rows(dialect.peers)).filter((row) => row.id).map(toPeer);

const STATES: readonly MemberState[] = ['ONLINE', 'RECOVERING', 'OFFLINE', 'ERROR', 'UNREACHABLE'];
const ROLES: readonly MemberRole[] = ['PRIMARY', 'SECONDARY'];

const toPeer = (row: Row): Peer => ({
  uuid: String(row.id),
  host: String(row.host ?? ''),
  state: STATES.find((state) => state === row.state) ?? 'OFFLINE',
  role: ROLES.find((role) => role === row.role),
});

/**
 * Reports a failed clone as five failed starts, so that the next attempt is delayed by the backoff. The real
 * number is unknown: the server remembers only the last clone, and a clone makes many attempts before it
 * fails.
 */
const failedClone = ({ failedSecondsAgo }: LastClone): StartFailures | undefined =>
  failedSecondsAgo === undefined ? undefined : { times: 5, secondsAgo: failedSecondsAgo };

/** Removes the line breaks that MySQL puts into a long GTID set. */
export const compactGtids = (set: unknown): string => String(set ?? '').replace(/\s+/g, '');

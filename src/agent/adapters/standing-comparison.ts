/**
 * Opens the sessions of the standing comparison. The agent logs in as the operator even on its own server,
 * because that account's sessions do not keep a Mysql from sleeping.
 */
import { ROW_COMPARISON_KEY } from '../../mysql/agent-protocol/row-comparison-codecs.ts';
import type { Server } from '../../mysql/checksum/compare-range.ts';
import { compareNextRange, MAX_READ_MS } from '../../mysql/checksum/compare-unlocked.ts';
import { keepOutOfDigests, prepareSession } from '../../mysql/checksum/prepare-session.ts';
import { surveyWrites } from '../../mysql/checksum/survey-writes.ts';
import { lastClone } from '../../mysql/group/clone-status-and-threshold.ts';
import { SHORT_LOCK_TIMEOUT } from '../../mysql/sql/lock-timeouts.ts';
import { QUERY_TIMEOUT_MS, type Rows } from '../../mysql/sql/queryable.ts';
import { Session } from '../../mysql/sql/session.ts';
import { NEVER_WAIT_FOR_GROUP } from '../../mysql/sql/session-init-sql.ts';
import type { RowComparisonPort } from '../tasks/comparison/schedule-rounds.ts';
import type { GroupSessions } from '../tasks/comparison/standing-comparison.ts';
import { peerLogin } from './peer-login.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

const LOGIN_TIMEOUT_MS = 10_000;
/** Selects the ONLINE members, the own one first. Members on MySQL 5.7 have no certificate to verify. */
const MEMBERS =
  'SELECT MEMBER_ID AS uuid, MEMBER_HOST AS host, MEMBER_PORT AS port, MEMBER_ROLE AS role FROM performance_schema.replication_group_members' +
  " WHERE MEMBER_STATE = 'ONLINE' AND MEMBER_VERSION NOT LIKE '5.%' ORDER BY MEMBER_ID <> @@server_uuid, MEMBER_ID";
/**
 * The settings of a session that runs beside the application all the time. With the default expiry, reading a
 * table's statistics would cache them for a day, also for the application.
 */
const UNOBTRUSIVE = `SET ${SHORT_LOCK_TIMEOUT}, max_execution_time = ${MAX_READ_MS}, information_schema_stats_expiry = 0, wait_timeout = 900`;

/** A member's session, which measures the time that its statements work. */
class MeteredServer implements Server {
  readonly db = { query: (sql: string) => this.#query(sql) };
  readonly name: string;
  readonly uuid: string;
  readonly session: Session;
  /** The milliseconds of work since the last reset. */
  work = 0;

  constructor(name: string, uuid: string, session: Session) {
    this.name = name;
    this.uuid = uuid;
    this.session = session;
  }

  async #query(sql: string): Promise<Rows> {
    const began = performance.now();
    try {
      return await this.session.query(sql, QUERY_TIMEOUT_MS);
    } finally {
      if (!sql.includes(' WAIT_FOR_EXECUTED_GTID_SET(')) this.work += performance.now() - began;
    }
  }
}

async function openGroup({ server, folders }: PodContext, signal: AbortSignal): Promise<GroupSessions> {
  using sessions = new DisposableStack();
  const members = await server.inSession(signal, (sql) => sql.rows(MEMBERS));
  const servers: MeteredServer[] = [];
  for (const { uuid, host, port } of members) {
    const login = peerLogin(folders, { host: host ?? '', port: Number(port) });
    const session = sessions.use(await Session.open({ ...login, timeout: LOGIN_TIMEOUT_MS, signal }));
    await keepOutOfDigests(session);
    await prepareSession(session);
    await session.results(`${UNOBTRUSIVE}; ${NEVER_WAIT_FOR_GROUP}`);
    servers.push(new MeteredServer(host?.split('.')[0] ?? '', uuid ?? '', session));
  }
  const [original, ...copies] = servers;
  if (!original || members[0]?.role !== 'PRIMARY') throw new Error('the primary has changed');
  if (copies.length === 0) throw new Error('no secondary is ONLINE that runs MySQL 8.0 or later');
  const secondaries = await Promise.all(
    copies.map(async ({ uuid, session }) => {
      const { completedAt } = await lastClone({ server: session, dialect: server.dialect });
      return { uuid, ...(completedAt && { clonedAt: Math.floor(completedAt) }) };
    }),
  );
  const open = sessions.move();
  return {
    secondaries,
    survey: () => surveyWrites({ original, copies }),
    async compare(table, cursor, uuids, pacing) {
      const chosen = copies.filter(({ uuid }) => uuids.includes(uuid));
      const { differing, ...rest } = await compareNextRange(
        { original, copies: chosen },
        table,
        cursor,
        pacing,
      );
      const found = chosen.filter((copy) => differing.has(copy));
      return { ...rest, differing: new Map(found.map((copy) => [copy.uuid, differing.get(copy)])) };
    },
    takeWork() {
      const most = Math.max(...servers.map(({ work }) => work));
      for (const one of servers) one.work = 0;
      return most;
    },
    [Symbol.dispose]: () => open.dispose(),
  };
}

export const rowComparisonPort = (pod: PodContext): RowComparisonPort => ({
  settings: () => readLine(pod.folders.config, ROW_COMPARISON_KEY),
  isSuperseded: () => readLine(pod.folders.config, 'member-comparison') !== '',
  executed: async () => ((await pod.server.value('SELECT @@global.gtid_executed')) ?? '').replace(/\s/g, ''),
  open: (signal) => openGroup(pod, signal),
});

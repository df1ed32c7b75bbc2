/**
 * Runs the SQL of a switchover before the pod terminates, and handles the file through which the preStop hook
 * (stop.sh) requests it.
 */
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { killBlockersDuring } from '../../mysql/activity/kill-overdue-switchover-blockers.ts';
import { DEFAULT_GRACE_PERIOD_SECONDS, GRACE_PERIOD_KEY } from '../../mysql/activity/session-grace-period.ts';
import { pauseFollowerChannel } from '../../mysql/group/pause-follower-channel.ts';
import { STOP } from '../../mysql/group/start-stop-sql.ts';
import { announceSwitchover } from '../../mysql/pooler/announce-switchover.ts';
import { serverSessions } from '../../mysql/sessions/switchover-blockers.ts';
import { lockTimeoutFor } from '../../mysql/sql/lock-timeouts.ts';
import type { Sql } from '../../mysql/sql/queryable.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { inSession } from '../../mysql/sql/session.ts';
import type { HandoverPort } from '../tasks/switchover-before-stop.ts';
import { peerLogin } from './peer-login.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

/**
 * The timeout of the switchover's statements. All timeouts here are short, so that a hung server still has
 * time to shut down.
 */
const TIMEOUT_MS = 15_000;
/** The timeout of stopping the event scheduler. */
const SCHEDULER_TIMEOUT_MS = 2_000;
/** The timeout of a query about the clients' sessions. */
const SESSIONS_TIMEOUT_MS = 2_000;
/**
 * How long the agent keeps open the session that signals the connection poolers to hold their clients for a
 * shutdown. The server normally shuts down within this time after the preStop hook.
 */
const SHUTDOWN_SECONDS = 20;

const MEMBERS =
  'SELECT MEMBER_ID AS id, MEMBER_ID = @@server_uuid AS own, MEMBER_HOST AS host, MEMBER_PORT AS port, MEMBER_STATE AS state, MEMBER_ROLE AS role' +
  ' FROM performance_schema.replication_group_members ORDER BY MEMBER_ID';

export function handoverPort({ server, folders, pod }: PodContext): HandoverPort {
  const request = join(folders.run, 'stopping');
  const within = <Value>(timeout: number, work: (sql: Sql) => Promise<Value>): Promise<Value> =>
    server.inSession(AbortSignal.timeout(timeout), work, timeout);
  const sessions = serverSessions((work) =>
    within(SESSIONS_TIMEOUT_MS, (sql) => work((query) => sql.rows(query))),
  );
  const sessionsOf = (host: string, port: number) =>
    serverSessions(async (work) =>
      inSession({ ...peerLogin(folders, { host, port }), timeout: SESSIONS_TIMEOUT_MS }, (sql) =>
        work((query) => sql.rows(query)),
      ),
    );

  return {
    self: { name: pod, sessions },
    gracePeriod: () => Number(readLine(folders.config, GRACE_PERIOD_KEY) || DEFAULT_GRACE_PERIOD_SECONDS),
    isStopRequested: () => existsSync(request),
    confirmStop: () => rmSync(request, { force: true }),
    async stopEventScheduler() {
      await within(SCHEDULER_TIMEOUT_MS, (sql) => sql.results('SET GLOBAL event_scheduler = OFF'));
    },
    async leaveGroup() {
      await within(TIMEOUT_MS, async (sql) => {
        await sql.results(`SET ${lockTimeoutFor('stopMember')}`);
        await sql.results(STOP);
      });
    },
    async view() {
      const members = await within(TIMEOUT_MS, (sql) => sql.rows(MEMBERS));
      return {
        isPrimary: members.some(({ own, role }) => own === '1' && role === 'PRIMARY'),
        secondaries: members
          .filter(({ state, role }) => state === 'ONLINE' && role === 'SECONDARY')
          .map(({ id, host, port }) => ({
            uuid: id ?? '',
            name: host?.split('.')[0] ?? '',
            sessions: sessionsOf(host ?? '', Number(port)),
          })),
      };
    },
    async announceStop() {
      const announcement = await announceSwitchover(() => server.open());
      // The poolers hold their clients for as long as this session exists. The SLEEP keeps it open until the
      // server's shutdown interrupts it.
      const asleep = announcement?.results(`DO SLEEP(${SHUTDOWN_SECONDS})`, SHUTDOWN_SECONDS * 1_000);
      return { ended: asleep?.catch(() => undefined).finally(() => announcement?.[Symbol.dispose]()) };
    },
    async handOver(successor) {
      using _ = await announceSwitchover(() => server.open());
      return await within(TIMEOUT_MS, async (sql) => {
        const { setPrimary } = server.dialect;
        if (!setPrimary) throw new Error(`MySQL ${server.version} cannot switch its primary`);
        if (readLine(folders.config, 'follow'))
          await pauseFollowerChannel((statement) => sql.results(statement));
        return (
          (await killBlockersDuring(sql.value(setPrimary(quoteText(successor))), 'demotion', sessions)) ?? ''
        );
      });
    },
  };
}

/**
 * Inspects, fences and promotes a follower's own server. The replication channel is handled in channel.ts.
 */
import { readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { logStatusOf } from '../../../mysql/dialect-for-version.ts';
import {
  CREATE_EVENT_RECORD,
  EVENT_FINGERPRINT,
  EVENT_RECORD,
  EVENT_SESSION,
  FIND_EVENT_RECORD,
} from '../../../mysql/enabled-events-table-sql.ts';
import { promotionGtidUuid } from '../../../mysql/group/follower-group-uuids.ts';
import { IS_FENCED, setFence } from '../../../mysql/group/keep-primary-read-only.ts';
import { formatGtidSet, parseGtidSet } from '../../../mysql/gtid.ts';
import type { EventId } from '../../../mysql/source/events-to-enable-at-promotion.ts';
import { lockTimeoutFor } from '../../../mysql/sql/lock-timeouts.ts';
import type { Queryable, Sql } from '../../../mysql/sql/queryable.ts';
import { quoteText } from '../../../mysql/sql/quote.ts';
import type { FollowerStatus, MemberPort } from '../../tasks/follow/io-interface.ts';
import { killServer } from '../kill-server.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { readChannel, SLOW_TIMEOUT_MS, takeLock } from './channel.ts';
import { detectBinlogWritesSince } from './detect-writes-in-binlog.ts';
import { EVENT_ID, HAS_BACKLOG, IS_PRIMARY, readSetup } from './shared-queries.ts';

const IS_ELECTING =
  "EXISTS (SELECT 1 FROM performance_schema.threads WHERE NAME LIKE '%/THD_primary_election%' OR NAME LIKE '%/THD_group_action%')";

const STATUS =
  `SELECT CASE WHEN NOT ${IS_PRIMARY} THEN 'other' WHEN ${HAS_BACKLOG} OR ${IS_ELECTING} THEN 'elected' ELSE 'primary' END AS role,` +
  ` @@server_id AS id, @@global.super_read_only AND ${IS_FENCED} AS fenced, @@global.gtid_executed AS executed`;

const FULL_TEXT_INDEX = "SELECT 1 FROM information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT' LIMIT 1";

/**
 * Turns super_read_only off if this member is the primary, and leaves read_only on. The statement checks the
 * role itself, because the member may have been demoted since the caller checked.
 */
const LIFT_SUPER_READ_ONLY = `SET GLOBAL super_read_only = NOT ${IS_PRIMARY}`;

async function readStatus(sql: Sql): Promise<FollowerStatus> {
  const [row] = await sql.rows(STATUS);
  return {
    role: row?.role as FollowerStatus['role'],
    serverId: Number(row?.id),
    isFenced: row?.fenced === '1',
    executed: parseGtidSet(row?.executed ?? ''),
    channel: await readChannel(sql),
  };
}

async function promote(sql: Sql, group: string, events: readonly EventId[]): Promise<boolean> {
  if (!(await takeLock(sql))) return false;
  const hasRecord = (await sql.rows(`${EVENT_SESSION}; ${FIND_EVENT_RECORD}`)).length > 0;
  // The promotion does not enable the scheduled events itself, but lists them in the replicated table of
  // enabled events. The primary's agent then enables the listed ones, even after a failover.
  const record = [
    `DELETE FROM ${EVENT_RECORD}`,
    `INSERT INTO ${EVENT_RECORD} SELECT ${EVENT_FINGERPRINT} FROM information_schema.EVENTS WHERE FIND_IN_SET(${EVENT_ID}, ${quoteText(events.join())})`,
  ];
  const statements = [
    LIFT_SUPER_READ_ONLY,
    ...(!hasRecord && events.length > 0 ? [CREATE_EVENT_RECORD] : []),
    `SET gtid_next = '${promotionGtidUuid(group)}:1'`,
    'BEGIN',
    ...(hasRecord || events.length > 0 ? record : []),
    'COMMIT',
    'SET gtid_next = AUTOMATIC',
    `SET GLOBAL read_only = NOT ${IS_PRIMARY}`,
    `DO ${setFence(false)}`,
  ];
  await sql.results(statements.join('; '));
  return true;
}

export function memberPort(pod: PodContext): MemberPort {
  const { server, folders } = pod;
  const inSession = <Value>(work: (sql: Sql & Queryable) => Promise<Value>) =>
    server.inSession(undefined, work, SLOW_TIMEOUT_MS);
  const makeReadOnly = async (statements: string) =>
    void (await inSession((sql) => sql.results(`SET ${lockTimeoutFor('restoreReadOnly')}; ${statements}`)));

  const eventsFile = join(folders.volume, 'source-events');
  const readEventsFile = () =>
    readFile(eventsFile, 'utf8').catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
      return '';
    });

  return {
    status: () => inSession(readStatus),
    setup: () => inSession(readSetup),
    logSince: (position) =>
      inSession((sql) => detectBinlogWritesSince(sql, logStatusOf(server.version), position)),
    awaitExecuted: (transactions) =>
      inSession(
        async (sql) =>
          (await sql.value(`SELECT WAIT_FOR_EXECUTED_GTID_SET('${formatGtidSet(transactions)}', 1)`)) === '0',
      ),
    hasFullTextIndex: () => inSession(async (sql) => (await sql.rows(FULL_TEXT_INDEX)).length > 0),
    killServer: () => killServer(pod),
    async fence() {
      try {
        await makeReadOnly(`${LIFT_SUPER_READ_ONLY}; DO ${setFence(true)}; SET GLOBAL super_read_only = ON`);
      } catch (error) {
        await makeReadOnly('SET GLOBAL super_read_only = ON');
        throw error;
      }
    },
    promote: (group, events) => inSession((sql) => promote(sql, group, events)),
    restoreReadOnly: () => makeReadOnly('SET GLOBAL super_read_only = @@global.read_only'),

    sourceEvents: async () => (await readEventsFile()).trim().split(',').filter(Boolean),
    async saveSourceEvents(events) {
      if (!events) return rm(eventsFile, { force: true });
      const text = `,${events.join()}\n`;
      if (text === (await readEventsFile())) return;
      await writeFile(`${eventsFile}.new`, text);
      await rename(`${eventsFile}.new`, eventsFile);
    },
  };
}

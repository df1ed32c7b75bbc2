/**
 * Queries a follower's source. The user can name any server, so responses are limited in size and validated
 * before use.
 */

import {
  EVENT_FINGERPRINT,
  EVENT_RECORD,
  FIND_EVENT_RECORD,
} from '../../../mysql/enabled-events-table-sql.ts';
import { IS_FENCED } from '../../../mysql/group/keep-primary-read-only.ts';
import { parseGtidSet } from '../../../mysql/gtid.ts';
import { errorNumberOf } from '../../../mysql/source/client-error-numbers.ts';
import type { SourceEvents } from '../../../mysql/source/events-to-enable-at-promotion.ts';
import type { Queryable, Sql } from '../../../mysql/sql/queryable.ts';
import { inSession } from '../../../mysql/sql/session.ts';
import {
  type Connection,
  SourceError,
  type SourcePort,
  type SourceSetup,
  type SourceStatus,
} from '../../tasks/follow/io-interface.ts';
import { EVENT_ID, HAS_BACKLOG, IS_PRIMARY, readSetup } from './shared-queries.ts';
import type { SourceLogin } from './source-login.ts';

/** The maximum size of all responses in one session with the source, enough for about 25,000 accounts. */
const MAX_RESPONSE_BYTES = 2 << 20;

/**
 * Returns an SQL expression for a global variable's value, which is empty if the server has no such variable.
 */
const variable = (name: string): string =>
  `IFNULL((SELECT VARIABLE_VALUE FROM performance_schema.global_variables WHERE VARIABLE_NAME = '${name}'), '')`;

const IS_REPLICA =
  'EXISTS (SELECT 1 FROM performance_schema.replication_applier_status AS applier' +
  ' JOIN performance_schema.replication_connection_status AS receiver USING (CHANNEL_NAME)' +
  " WHERE (applier.SERVICE_STATE <> 'OFF' OR receiver.SERVICE_STATE <> 'OFF') AND CHANNEL_NAME NOT LIKE 'group\\_replication\\_%')";

const HAS_UNAPPLIED =
  "EXISTS (SELECT 1 FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME NOT LIKE 'group\\_replication\\_%'" +
  ' AND NOT GTID_SUBSET(RECEIVED_TRANSACTION_SET, @@global.gtid_executed))';

const HAS_CHANNEL =
  "EXISTS (SELECT 1 FROM performance_schema.replication_connection_configuration WHERE CHANNEL_NAME NOT LIKE 'group\\_replication\\_%')";

/**
 * An SQL condition that is true if the source is a primary without a backlog, whose group is configured to
 * stay read-only after an election (fenced). It tests super_read_only and not read_only: a source that is
 * itself being promoted, and so is about to take writes, lifts super_read_only first.
 */
const IS_GROUP_FENCED =
  `(/*!80026 @@global.super_read_only AND ${IS_FENCED} AND NOT ${HAS_BACKLOG}` +
  ` AND (${variable('group_replication_group_seeds')} = 'standalone' OR ${IS_PRIMARY}) OR */ FALSE)`;

async function readStatus(sql: Sql, isGroupFenced: string): Promise<SourceStatus> {
  const [row] = await sql.rows(
    `SELECT @@server_uuid AS uuid, @@server_id AS id, ${variable('group_replication_group_name')} AS groupName,` +
      ` @@global.read_only AS readOnly, ${IS_REPLICA} AS isReplica, ${HAS_UNAPPLIED} AS unapplied, ${isGroupFenced} AS fenced,` +
      ' @@global.gtid_executed AS executed, @@global.gtid_purged AS purged',
  );
  // A missing gtid_executed must not be read as an empty set, which would count as fully applied.
  if (!row?.uuid || typeof row.executed !== 'string') throw new SyntaxError('the reply is incomplete');
  return {
    uuid: row.uuid,
    serverId: Number(row.id),
    groupName: row.groupName ?? '',
    isReadOnly: row.readOnly === '1',
    isReplica: row.isReplica !== '0',
    hasUnapplied: row.unapplied !== '0',
    isGroupFenced: row.fenced === '1',
    executed: parseGtidSet(row.executed),
    purged: parseGtidSet(row.purged ?? ''),
  };
}

async function readEvents(sql: Sql, hasRecord: boolean): Promise<SourceEvents> {
  // Also count the events in the operator's table of enabled events. If the source is a read-only Mysql that
  // has failed over, its new primary cannot enable them, so their status does not show that they should run.
  const isRecorded = hasRecord
    ? `${EVENT_FINGERPRINT} IN (SELECT fingerprint FROM ${EVENT_RECORD})`
    : 'FALSE';
  const rows = await sql.rows(
    `SELECT ${EVENT_ID} AS id, STATUS = 'ENABLED' OR ${isRecorded} AS enabled FROM information_schema.EVENTS WHERE STATUS <> 'DISABLED' ORDER BY 1`,
  );
  if (!rows.every(({ id }) => /^[0-9A-F]+\.[0-9A-F]+$/.test(id ?? '')))
    throw new SyntaxError('not the name of an event');
  const idsOf = (enabled: string) => rows.flatMap((row) => (row.enabled === enabled && row.id) || []);
  return { enabled: idsOf('1'), replicated: idsOf('0') };
}

async function readSourceSetup(sql: Sql & Queryable): Promise<SourceSetup> {
  const [row] = await sql.rows(
    `SELECT @@global.read_only AS readOnly, ${IS_REPLICA} AS isReplica, ${HAS_CHANNEL} AS hasChannel, EXISTS (${FIND_EVENT_RECORD}) AS hasRecord`,
  );
  if (!row) throw new SyntaxError('the reply is incomplete');
  const idleChannel = row.hasChannel === '0' ? 'none' : 'stopped';
  return {
    isReadOnly: row.readOnly === '1',
    channel: row.isReplica === '0' ? idleChannel : 'running',
    events: await readEvents(sql, row.hasRecord === '1'),
    ...(await readSetup(sql)),
  };
}

export function sourcePort(login: SourceLogin): SourcePort {
  /**
   * Runs `work` on the source, and wraps any failure in SourceError. Each call opens a new session, because
   * the address may now lead to another server.
   */
  async function querySource<Value>(
    connection: Connection,
    work: (sql: Sql & Queryable) => Promise<Value>,
  ): Promise<Value> {
    try {
      return await inSession({ ...login(connection), replyLimit: MAX_RESPONSE_BYTES }, work);
    } catch (cause) {
      throw new SourceError(errorNumberOf(cause), { cause });
    }
  }

  return {
    status: (connection) =>
      querySource(connection, async (sql) => {
        const source = await readStatus(sql, 'FALSE');
        // Whether the source's group stays read-only after an election needs a second query, because that
        // reads replication_group_member_actions, which exists only with the Group Replication plugin.
        return source.isReadOnly && source.groupName ? readStatus(sql, IS_GROUP_FENCED) : source;
      }),
    setup: (connection) => querySource(connection, readSourceSetup),
  };
}

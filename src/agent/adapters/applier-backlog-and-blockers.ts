/**
 * Measures the backlog of this member's replication applier, and finds the sessions that block the applier.
 */

import { REPLICATION_KEY, replicationSettingsIn } from '../../mysql/agent-protocol/replica-lag-codecs.ts';
import { count, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import { killSession } from '../../mysql/sessions/kill.ts';
import { readApplierBlockers } from '../../mysql/sessions/lock-waits.ts';
import type { ApplierPort } from '../tasks/applier/io-interface.ts';
import { readLine } from './pod-local-file-io.ts';
import type { PodContext } from './shared-dependencies.ts';

const GTIDS =
  'SELECT RECEIVED_TRANSACTION_SET AS received, @@global.gtid_executed AS executed' +
  " FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = 'group_replication_applier'";
/**
 * Counts the transactions that wait for certification. They have no GTID yet, and they stay in this queue
 * while the relay log cannot be written.
 */
const UNCERTIFIED =
  'SELECT COUNT_TRANSACTIONS_IN_QUEUE FROM performance_schema.replication_group_member_stats WHERE MEMBER_ID = @@server_uuid';

export function applierPort({ server, folders }: PodContext): ApplierPort {
  const rows = (query: string) => server.rows(query);
  let uncertified = 0;

  return {
    settings: () => replicationSettingsIn(readLine(folders.config, REPLICATION_KEY)),
    isFollower: () => readLine(folders.config, 'follow') !== '',
    async backlog(isFull) {
      if (isFull || uncertified > 0) uncertified = Number((await server.value(UNCERTIFIED)) ?? 0);
      const [row] = await rows(GTIDS);
      const executed = parseGtidSet(row?.executed ?? '');
      const unapplied = subtract(parseGtidSet(row?.received ?? ''), executed);
      return { applied: count(executed), pending: count(unapplied) + uncertified };
    },
    blockers: () => readApplierBlockers(rows, server.dialect.hasDataDictionary),
    kill: (session) => killSession(rows, session),
    weight: async () => Number(await server.value('SELECT @@global.group_replication_member_weight')),
    async setWeight(weight) {
      await rows(`SET GLOBAL group_replication_member_weight = ${weight}`);
    },
  };
}

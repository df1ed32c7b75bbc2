/** Lets the agent's tables task scan a simulated server for tables without a primary key. */

import type { TablesPort } from '../../../../agent/tasks/tables/rescan-after-ddl.ts';
import type { FaultyTable } from '../../../../mysql/agent-protocol/table-check-codecs.ts';
import { formatGtidSet } from '../../../../mysql/gtid.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected } from './member-status-session.ts';

/**
 * The count and digest of table definitions that every simulated member reports. They are constant, because
 * the simulation stores no table definitions.
 */
const DEFINITIONS = { count: 0, digest: '0', databases: [] };
const MAX_LISTED_TABLES = 5;

function withoutKey(table: string): FaultyTable {
  const [database = '', name = ''] = table.split('.');
  return { fault: 'key', database, name };
}

export const tablesPort = (pod: AgentPod): TablesPort => ({
  async counters(asksForRunningDdl) {
    const { volume, ddlCount, isDdlRunning } = connected(pod);
    return {
      executed: formatGtidSet(volume.executed),
      ddlCount,
      isDdlRunning: asksForRunningDdl && isDdlRunning,
      logWrittenAt: undefined,
    };
  },
  async scan() {
    const { volume, keylessTables } = connected(pod);
    const executed = formatGtidSet(volume.executed);
    const tables = keylessTables.map(withoutKey);
    pod.acted();
    return {
      executedBefore: executed,
      executedAfter: executed,
      definitions: DEFINITIONS,
      incompatible: { count: tables.length, tables: tables.slice(0, MAX_LISTED_TABLES) },
      isIncompatible: (name) => tables.some((table) => table.name === name),
      isLocked: false,
      duration: 0,
    };
  },
});

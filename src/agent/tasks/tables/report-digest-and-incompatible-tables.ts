/**
 * Publishes a digest of the table definitions on every member of a group. On the primary, it also publishes
 * the tables to which Group Replication would reject writes.
 */

import { incompatible as incompatibleText } from '../../../mysql/agent-protocol/table-check-codecs.ts';
import { isDiskBlocker } from '../../../mysql/agent-protocol/write-blocker-reasons.ts';
import { dialectFor } from '../../../mysql/dialect-for-version.ts';
import type { Context, Task, Tick } from '../task-types.ts';
import { TableDefinitionScanner, type TablesPort } from './rescan-after-ddl.ts';
import type { TableFindings } from './scan-findings.ts';

export function watchingTables(context: Context, port: TablesPort, findings: TableFindings): Task {
  const scanner = new TableDefinitionScanner(context, port, findings);
  let connection: number | undefined;
  let canCompare = false;
  let notifiedDigest: string | undefined;
  let notifiedIncompatible = incompatibleText.write({ count: 0, tables: [] });

  function publish({ total, role, standalone }: Tick): void {
    const { known } = scanner;
    const digest = total > 1 && canCompare ? known.digest : undefined;
    const incompatible = role === 'PRIMARY' ? known.incompatible : undefined;
    context.publish('table_digest', digest);
    context.publish('incompatible_tables', incompatible);
    context.publish('ddl_count', standalone && !scanner.isDue ? known.ddlCount : undefined);

    // Notify only if the digest or the list has changed, and not for new GTIDs or a rescan with the same
    // result.
    const list = incompatible ? incompatibleText.write(incompatible) : notifiedIncompatible;
    if ((digest && digest.digest !== notifiedDigest) || list !== notifiedIncompatible) context.notify();
    notifiedDigest = digest?.digest;
    notifiedIncompatible = list;
  }

  return async (tick) => {
    // Discard the earlier results, because a restart resets the counters and a clone replaces the tables.
    if (tick.state !== 'ONLINE' || tick.connection !== connection) {
      scanner.forget();
      connection = tick.connection;
      canCompare = dialectFor(tick.version).hasDataDictionary;
    }
    scanner.countTick();
    const isHealthy =
      tick.state === 'ONLINE' && tick.unreachable === 0 && !isDiskBlocker(context.published('blocker'));
    try {
      if (isHealthy && (tick.isFull || scanner.isDue)) await scanner.followDdl();
    } finally {
      publish(tick);
    }
  };
}

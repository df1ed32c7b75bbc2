/** Publishes the server's kind of foreign keys, and the tables that this puts at risk, after each DDL. */
import type { ForeignKeys } from '../../../mysql/agent-protocol/foreign-keys-codec.ts';
import { canChooseForeignKeys } from '../../../mysql/config/foreign-keys-marker.ts';
import type { Context, Task } from '../task-types.ts';
import type { TableFindings } from './scan-findings.ts';
import { searchingAfterScans } from './search-after-scans.ts';

export interface ForeignKeysPort {
  find(signal: AbortSignal): Promise<ForeignKeys>;
}

export const reportingForeignKeys = (
  context: Context,
  port: ForeignKeysPort,
  findings: TableFindings,
): Task =>
  searchingAfterScans(context, findings, {
    appliesTo: canChooseForeignKeys,
    find: (signal) => port.find(signal),
    report: (keys) => context.publish('foreign_keys', keys, true),
  });

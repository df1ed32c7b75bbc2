/**
 * Publishes the table definitions that use MD5() or SHA1(), for which the reconciler refuses an upgrade. They
 * are found ahead of time, because spec.image can change while no member runs.
 */
import { MAX_HASHING_USES } from '../../../mysql/agent-protocol/component-codecs.ts';
import { canUpgradePastMd5 } from '../../../mysql/components/classic-hashing.ts';
import type { Context, Task } from '../task-types.ts';
import type { TableFindings } from './scan-findings.ts';
import { searchingAfterScans } from './search-after-scans.ts';

export interface HashingPort {
  find(signal: AbortSignal): Promise<readonly string[]>;
}

export const reportingHashing = (context: Context, port: HashingPort, findings: TableFindings): Task =>
  searchingAfterScans(context, findings, {
    appliesTo: canUpgradePastMd5,
    find: (signal) => port.find(signal),
    report: (uses) => context.publish('hashing_in_tables', { uses: uses.slice(0, MAX_HASHING_USES) }, true),
  });

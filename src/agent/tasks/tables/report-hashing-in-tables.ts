/**
 * Publishes the table definitions that use MD5() or SHA1(), for which the reconciler refuses an upgrade. They
 * are found ahead of time, because spec.image can change while no member runs.
 */
import { MAX_HASHING_USES } from '../../../mysql/agent-protocol/component-codecs.ts';
import { canUpgradePastMd5 } from '../../../mysql/components/classic-hashing.ts';
import { Background } from '../background-runner.ts';
import type { Context, Task } from '../task-types.ts';
import type { TableFindings } from './scan-findings.ts';

export interface HashingPort {
  find(signal: AbortSignal): Promise<readonly string[]>;
}

export function reportingHashing(
  { publish, repeat }: Context,
  port: HashingPort,
  findings: TableFindings,
): Task {
  const search = new Background<readonly string[]>();
  /** The number of table scans when the last search began. Each scan follows some DDL. */
  let searchedScans = 0;
  let retryAt = -Infinity;

  return ({ state, version, now }) => {
    if (state !== 'ONLINE' || !canUpgradePastMd5(version) || search.isRunning) return;
    const result = search.take();
    if (result?.ok) publish('hashing_in_tables', { uses: result.value.slice(0, MAX_HASHING_USES) }, true);
    else if (result) {
      searchedScans = 0;
      retryAt = now + repeat;
      throw result.error;
    }
    if (findings.scans === searchedScans || now < retryAt) return;
    searchedScans = findings.scans;
    search.start((signal) => port.find(signal));
  };
}

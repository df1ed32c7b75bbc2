/** Interprets the standing comparison of the members' rows, and computes status.rowComparison. */
import type { Mysql } from '../../../api/mysql.ts';
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import type { TableDefinitionFacts } from '../../facts/differing-table-definitions.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { canSeparateMembers, type SettingsFacts } from '../../facts/unsafe-settings.ts';
import type { UnloggedWriteFacts } from '../unlogged/facts.ts';
import {
  type ComparisonStatus,
  currentFindingsOn,
  type Difference,
  differencesOf,
  type Group,
  reportOf,
} from './facts-differences.ts';
import {
  type Backups,
  type Divergence,
  divergencesOf,
  openDivergence,
  withBackups,
} from './facts-divergences.ts';

export interface ComparisonFacts {
  readonly status: ComparisonStatus | undefined;
  readonly differences: readonly Difference[];
  /**
   * The secondaries whose rows differ from those of the current primary, or differed from an earlier one's.
   */
  readonly differing: readonly MemberView[];
  /** The divergence that is not repaired yet. */
  readonly open: Divergence | undefined;
}

interface Input extends Group {
  readonly mysql: Mysql;
  readonly at: Date;
  readonly unlogged: UnloggedWriteFacts;
  readonly tables: TableDefinitionFacts;
  readonly settings: SettingsFacts;
  /** The new status.backup. */
  readonly backups: Backups | undefined;
}

/**
 * The minimum age of `equalUntil` before it is updated. Under writes it advances all the time, and each
 * status update would trigger a reconcile, which could find the next advance.
 */
const STATUS_UPDATE_INTERVAL_MS = 600_000;

export function comparisonFactsOf(input: Input): ComparisonFacts {
  const { mysql, members, primary, size, unlogged, tables, settings, backups = {}, at } = input;
  // These troubles already say that the members may differ, and end with a comparison of all tables.
  const isExplained = unlogged.isSuspected || tables.record !== undefined || canSeparateMembers(settings);
  const before = mysql.status?.rowComparison ?? {};
  const differences = differencesOf(input, before.differences ?? [], {
    isExplained,
    accepted: mysql.spec.rowComparison?.acceptedTables ?? [],
  });
  const divergences = withBackups(divergencesOf({ ...input, before, differences, isExplained }), backups, at);
  const equalUntil = size > 1 ? equalUntilOf(input, before) : undefined;
  const report = reportOf(primary);
  const isOn = size > 1 && mysql.spec.rowComparison?.timePercent !== 0;
  const notCompared = isOn && (report ? report.notCompared : before.notCompared);
  const status = {
    ...(equalUntil && { equalUntil }),
    ...(notCompared && { notCompared }),
    ...(differences.length > 0 && { differences }),
    ...(divergences.length > 0 && { divergences }),
  };
  return {
    status: Object.keys(status).length > 0 ? status : undefined,
    differences,
    differing: members.filter(
      (member) => member !== primary && differences.some(({ name }) => name === member.name),
    ),
    open: openDivergence(divergences),
  };
}

/** Returns the time up to which all tables were found equal on all members. */
function equalUntilOf({ staying, primary, at }: Input, { equalUntil }: ComparisonStatus): string | undefined {
  const stored = millisOf(equalUntil);
  if (!reportOf(primary)?.hasTables || at.getTime() - stored < STATUS_UPDATE_INTERVAL_MS) return equalUntil;
  const times = staying
    .filter((member) => member !== primary)
    .map((member) => currentFindingsOn(member, primary)?.equalUntil ?? 0);
  const least = Math.min(...times);
  return times.length > 0 && least > stored ? timestamp(new Date(least)) : equalUntil;
}

/**
 * Records which members the standing comparison has found to differ. A difference stays in the status until a
 * clone has replaced the member's data, all tables are found equal again, or the user accepts them.
 */
import type { MysqlStatus } from '../../../api/mysql.ts';
import { parsePodName } from '../../../api/object-names-labels-and-ports.ts';
import { readValue } from '../../../mysql/agent-protocol/agent-published-values.ts';
import type {
  RowComparisonReport,
  SecondaryFindings,
} from '../../../mysql/agent-protocol/row-comparison-codecs.ts';
import { abbreviateList } from '../../../util/abbreviate-list.ts';
import { dataCopyIdOf, isDataCopyReplaced } from '../../facts/differing-table-definitions.ts';
import type { MemberView } from '../../facts/member-view.ts';

export type ComparisonStatus = NonNullable<MysqlStatus['rowComparison']>;
export type Difference = NonNullable<ComparisonStatus['differences']>[number];

export interface Group {
  readonly members: readonly MemberView[];
  readonly staying: readonly MemberView[];
  readonly primary: MemberView | undefined;
  /** The number of members in the group, which hibernation does not reduce. */
  readonly size: number;
}

export const reportOf = (primary: MemberView | undefined): RowComparisonReport | undefined =>
  readValue(primary?.report?.agent, 'row_comparison');

/** Returns what the primary's agent has found on this member, including its copies before a clone. */
export const findingsOn = (
  { report }: MemberView,
  primary: MemberView | undefined,
): SecondaryFindings | undefined => reportOf(primary)?.secondaries.find(({ uuid }) => uuid === report?.uuid);

/** Returns what the primary's agent has found on the data that this member has now. */
export function currentFindingsOn(
  member: MemberView,
  primary: MemberView | undefined,
): SecondaryFindings | undefined {
  const findings = findingsOn(member, primary);
  return findings && !isDataCopyReplaced({ ...findings, name: member.name }, [member]) ? findings : undefined;
}

/**
 * Returns the new value of status.rowComparison.differences. With `isExplained`, another mechanism already
 * reports that the members may differ, so no entry is added.
 */
export function differencesOf(
  group: Group,
  before: readonly Difference[],
  { isExplained, accepted }: { readonly isExplained: boolean; readonly accepted: readonly string[] },
): Difference[] {
  const { members, primary, size } = group;
  const found = members
    .flatMap((member) => (primary && differenceOf(member, primary)) ?? [])
    .filter(({ name }) => !isExplained || before.some((entry) => entry.name === name));
  const kept = before.filter(
    (entry) =>
      size > 1 &&
      (parsePodName(entry.name)?.ordinal ?? size) < size &&
      !isDataCopyReplaced(entry, members) &&
      !isEqualAgain(entry, group) &&
      // After a change of the primary, the same two members differ the other way round.
      !found.some(({ name, from }) => name === entry.name || (name === entry.from && from === entry.name)),
  );
  return [...kept, ...found]
    .filter(({ names }) => !names?.every((table) => accepted.includes(table)))
    .sort((a, b) => a.name.localeCompare(b.name));
}

/**
 * True if all tables were found equal after this difference arose. A report that merely lacks it proves
 * nothing, because the table may have been renamed, or not be read yet. If the member has become the primary,
 * all the others must be equal to it.
 */
function isEqualAgain({ name, differsAfter = 0 }: Difference, { members, primary }: Group): boolean {
  const compared = members.filter((member) =>
    name === primary?.name ? member !== primary : member.name === name,
  );
  return (
    compared.length > 0 &&
    compared.every((member) => (currentFindingsOn(member, primary)?.equalUntil ?? 0) > differsAfter)
  );
}

function differenceOf(member: MemberView, primary: MemberView): Difference | undefined {
  const findings = currentFindingsOn(member, primary);
  if (!member.report || !findings?.count) return undefined;
  const { tables, count, differsAfter } = findings;
  const named = tables.map(({ table, column }) => (column ? `${table} (column ${column})` : table));
  return {
    name: member.name,
    from: primary.name,
    tables: abbreviateList(named, count),
    ...(count === tables.length && { names: tables.map(({ table }) => table) }),
    ...(differsAfter !== undefined && { differsAfter: Math.ceil(differsAfter) }),
    ...dataCopyIdOf(member.report),
  };
}

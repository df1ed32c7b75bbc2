/**
 * Records which members the standing comparison has found to differ. A difference stays in the status until a
 * clone has replaced the member's data, or the primary's agent has compared all tables again without it.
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
  { members, primary, size }: Group,
  before: readonly Difference[],
  isExplained: boolean,
): Difference[] {
  const isCovered = (member: MemberView): boolean => currentFindingsOn(member, primary)?.isCovered === true;
  // A member that differed and has become the primary is disproved by its comparison with all the others.
  const isComparedAgain = (name: string): boolean =>
    members.some((member) => member.name === name) &&
    members
      .filter((member) => (name === primary?.name ? member !== primary : member.name === name))
      .every(isCovered);
  const found = members
    .flatMap((member) => (primary && differenceOf(member, primary)) ?? [])
    .filter(({ name }) => !isExplained || before.some((entry) => entry.name === name));
  const kept = before.filter(
    (entry) =>
      size > 1 &&
      (parsePodName(entry.name)?.ordinal ?? size) < size &&
      !isDataCopyReplaced(entry, members) &&
      !isComparedAgain(entry.name) &&
      !found.some(({ name }) => name === entry.name),
  );
  return [...kept, ...found].sort((a, b) => a.name.localeCompare(b.name));
}

function differenceOf(member: MemberView, primary: MemberView): Difference | undefined {
  const findings = currentFindingsOn(member, primary);
  if (!member.report || !findings?.count) return undefined;
  const named = findings.tables.map(({ table, column }) => (column ? `${table} (column ${column})` : table));
  return {
    name: member.name,
    from: primary.name,
    tables: abbreviateList(named, findings.count),
    ...dataCopyIdOf(member.report),
  };
}

/**
 * Keeps the history of divergences: the periods in which the binary log did not reproduce the primary's rows,
 * because secondaries differed or could not apply a transaction. A restore replays the same log. The history
 * says which times may not be restored exactly, and shows when a cause repeats.
 */
import { millisOf, timestamp } from '../../../api/timestamp.ts';
import { isResourceError } from '../../../mysql/group/applier-error.ts';
import { dataCopyIdOf, isDataCopyReplaced } from '../../facts/differing-table-definitions.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { type LastSuccessfulBackup, startedAt } from '../backup/desired-next-backup-deadline.ts';
import {
  type ComparisonStatus,
  currentFindingsOn,
  type Difference,
  findingsOn,
  type Group,
} from './facts-differences.ts';

export type Divergence = NonNullable<ComparisonStatus['divergences']>[number];
type Affected = NonNullable<Divergence['members']>[number];

/** One member that differs or has stopped. */
interface Fault {
  readonly member: Affected;
  /** The tables, or an error number if no table is known. */
  readonly causes: readonly string[];
  /** The time up to which the member was found equal, in milliseconds since the epoch. */
  readonly since: number | undefined;
}

/** The number of divergences with one cause that are repaired automatically within `REPEAT_WINDOW_MS`. */
const MAX_REPAIRS = 2;
const REPEAT_WINDOW_MS = 7 * 24 * 3_600_000;
/** The length of the history. If it fills up within `REPEAT_WINDOW_MS`, any cause counts as repeating. */
const MAX_DIVERGENCES = 10;
const MAX_CAUSES = 10;

export interface History extends Group {
  readonly before: ComparisonStatus;
  readonly differences: readonly Difference[];
  /** True if unlogged writes or differing definitions explain why an applier stops. */
  readonly isExplained: boolean;
  readonly at: Date;
}

export const openDivergence = (all: readonly Divergence[] | undefined): Divergence | undefined =>
  all?.find(({ repairedAt }) => repairedAt === undefined);

/** Returns the history with the faults that the members show now. */
export function divergencesOf(input: History): Divergence[] {
  const { before, differences, staying, primary, size, at } = input;
  const faults = staying.flatMap((member) => faultOf(member, input) ?? []);
  const all = faults.reduce((history, fault) => withFault(history, fault, input), before.divergences ?? []);
  // A restart hides an applier's error until the member tries again, so some secondary must be back too.
  const isRepaired =
    differences.length === 0 &&
    !staying.some(({ report }) => report?.applierError) &&
    primary !== undefined &&
    (size <= 1 || staying.some((member) => member !== primary && member.steady));
  return isRepaired ? all.map((one) => repaired(one, at)) : all;
}

const repaired = (divergence: Divergence, at: Date): Divergence => ({
  repairedAt: timestamp(at),
  ...divergence,
});

function faultOf(member: MemberView, { primary, differences, isExplained }: History): Fault | undefined {
  const { name, report } = member;
  if (!report) return undefined;
  const copy = { name, ...dataCopyIdOf(report) };
  const findings = currentFindingsOn(member, primary);
  if (findings?.count && differences.some((entry) => entry.name === name))
    return { member: copy, causes: findings.tables.map(({ table }) => table), since: findings.differsAfter };
  const { applierError: error } = report;
  if (!error || isResourceError(error) || isExplained) return undefined;
  return {
    member: { ...copy, ...(error.gtid && { gtid: error.gtid }) },
    causes: [error.table ?? `error ${error.errno}`],
    since: findingsOn(member, primary)?.equalUntil,
  };
}

/**
 * Adds a fault to the last divergence, or begins a new one. A member that fails again after its clone always
 * begins a new one, even before the others are repaired. Otherwise members could take turns for ever.
 */
function withFault(history: Divergence[], fault: Fault, { before, staying, at }: History): Divergence[] {
  const last = history.at(-1);
  const earlier = last?.members?.find(({ name }) => name === fault.member.name);
  const isSameCopy = earlier !== undefined && !isDataCopyReplaced(earlier, staying);
  const isOpen = last?.repairedAt === undefined;
  const isSameStop = isSameCopy && earlier.gtid !== undefined && earlier.gtid === fault.member.gtid;
  const since = fault.since === undefined ? undefined : timestamp(new Date(fault.since));
  if (last && (isSameStop || (isOpen && (!earlier || isSameCopy)))) {
    const { repairedAt: _, exactFrom: _from, ...reopened } = last;
    // A member reports no `clonedAt` while it is being cloned, so the recorded time stays.
    const member = { ...fault.member, ...(earlier?.clonedAt && { clonedAt: earlier.clonedAt }) };
    const members = [...(last.members ?? []).filter((one) => one !== earlier), member];
    const extended = {
      ...reopened,
      ...(last.since && since && since < last.since && { since }),
      causes: union(last.causes, fault.causes),
      members: members.sort((a, b) => a.name.localeCompare(b.name)),
    };
    return withLast(history.slice(0, -1), extended);
  }
  const from = since ?? before.equalUntil;
  const begun = { ...(from && { since: from }), foundAt: timestamp(at), causes: [...fault.causes] };
  const past = history.map(({ members: _, ...one }) => repaired(one, at));
  return withLast(past, { ...begun, members: [fault.member] });
}

const union = (a: readonly string[], b: readonly string[]): string[] =>
  [...new Set([...a, ...b])].slice(0, MAX_CAUSES);

/** Appends a divergence, marks it if its cause repeats, and merges the oldest two if the history is full. */
function withLast(past: readonly Divergence[], last: Divergence): Divergence[] {
  const recent = past.filter(({ foundAt }) => millisOf(last.foundAt) - millisOf(foundAt) < REPEAT_WINDOW_MS);
  const repeats =
    recent.length >= MAX_DIVERGENCES - 1 ||
    last.causes.some((cause) => recent.filter(({ causes }) => causes.includes(cause)).length >= MAX_REPAIRS);
  const all = [...past, { ...last, ...(repeats && { repeats }) }];
  const [oldest, second, ...rest] = all;
  if (!oldest || !second || all.length <= MAX_DIVERGENCES) return all;
  const { since: _, ...later } = second;
  const causes = union(oldest.causes, second.causes);
  return [{ ...later, ...(oldest.since && { since: oldest.since }), causes }, ...rest];
}

export interface Backups {
  readonly lastSuccessfulBackup?: LastSuccessfulBackup;
  readonly firstRecoverabilityPoint?: string;
}

/**
 * Notes the first backup that began after each repair, and removes the divergences that no longer matter.
 * An earlier backup is not enough: the cause may have recurred after it, and the clone has erased the proof.
 */
export function withBackups(history: readonly Divergence[], backups: Backups, at: Date): Divergence[] {
  const { lastSuccessfulBackup: good } = backups;
  const began = good ? (startedAt(good) ?? 0) : 0;
  return history
    .map((one) =>
      good && !one.exactFrom && one.repairedAt && began >= millisOf(one.repairedAt)
        ? { ...one, exactFrom: good.time }
        : one,
    )
    .filter(
      (one) =>
        at.getTime() - millisOf(one.foundAt) < REPEAT_WINDOW_MS ||
        !one.repairedAt ||
        (good !== undefined && affectsRestores(one, backups)),
    );
}

/** True if a part of the divergence lies within the recovery window. */
export const affectsRestores = ({ exactFrom }: Divergence, { firstRecoverabilityPoint }: Backups): boolean =>
  exactFrom === undefined || millisOf(exactFrom) > millisOf(firstRecoverabilityPoint);

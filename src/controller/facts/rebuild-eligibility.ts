/**
 * Determines whether a member's data may be replaced by a clone of the primary, either on request or because
 * the member cannot apply the group's transactions.
 */
import type { MysqlStatus } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { readValue } from '../../mysql/agent-protocol/agent-published-values.ts';
import { canClone, compareVersions } from '../../mysql/dialect-for-version.ts';
import { isResourceError, showsExtraData } from '../../mysql/group/applier-error.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import { currentFindingsOn } from '../features/comparison/facts-differences.ts';
import { isPrimaryKnownRight, mayHaveOnlyRightRows } from '../features/comparison/facts-primary-is-right.ts';
import { isDataCopyReplaced } from './differing-table-definitions.ts';
import type { Facts } from './facts.ts';
import type { MemberView, RespondingMember } from './member-view.ts';
import { canSeparateMembers } from './unsafe-settings.ts';

export type Rebuild = NonNullable<MysqlStatus['rebuilds']>[number];

const HOUR_MS = 3_600_000;
/**
 * How long to wait after the first and the second rebuild of a member before rebuilding it again
 * automatically.
 */
const BACKOFFS_MS = [HOUR_MS / 6, HOUR_MS];
const MAX_BACKOFF_MS = 24 * HOUR_MS;
/**
 * How soon a failed clone is retried. A clone that fails before it drops any data is cheap, as when a backup
 * occupies the donor.
 */
const CLONE_RETRY_SECONDS = 60;

export const lastRebuild = ({ observed }: Facts, member: string | undefined): Rebuild | undefined =>
  observed.mysql.status?.rebuilds?.find(({ name }) => name === member);

/**
 * Returns when a rebuild's clone ended, or else when it began, in milliseconds since 1970. The backoff counts
 * from the end, because a clone may take longer than the backoff.
 */
export const rebuildEndTime = ({ time }: Rebuild, { report }: MemberView): number =>
  Math.max(millisOf(time), report?.clonedAt ?? 0);

/**
 * Returns how many consecutive rebuilds the member will have had with the next one. The count restarts after
 * two days without a rebuild.
 */
export function nextRebuildCount(view: RespondingMember, facts: Facts): number {
  const last = lastRebuild(facts, view.name);
  if (!last || facts.at.getTime() - rebuildEndTime(last, view) > 2 * MAX_BACKOFF_MS) return 1;
  return last.count + Number(isDataCopyReplaced(last, [view]));
}

/**
 * True if the clone that the rebuild annotation requested has been made. The request gets no second clone if
 * the member fails again before it is ONLINE.
 */
export function isRequestServed(facts: Facts): boolean {
  const last = lastRebuild(facts, facts.rebuildRequest);
  return last?.requested === true && isDataCopyReplaced(last, facts.members);
}

/**
 * True if the second member's version can clone from the first's. Both must be of the same series, and before
 * 8.0.37 of the same release (MySQL manual, Clone Plugin Limitations).
 */
export function canCloneFrom({ version: donor = '' }: MemberView, { version = '' }: MemberView): boolean {
  const parts = [donor, version].every((one) => compareVersions(one, '8.0.37') >= 0) ? 2 : 3;
  return canClone(version) && donor.split(/\D/, parts).join() === version.split(/\D/, parts).join();
}

/**
 * Returns why a clone would fail, possibly after dropping the member's data. No annotation overrides these
 * reasons.
 */
export function cloneObstacle(view: RespondingMember, { primary }: Facts): string | undefined {
  if (!primary?.steady) return 'there is no primary to clone';
  if (!canCloneFrom(primary, view)) return `MySQL ${view.version} cannot clone from ${primary.version}`;
  if (view.blocker) return 'its volume is full or fails';
  if (lacksRoom(view, primary)) return `its volume is too small for the data of ${primary.name}`;
  return hasJustFailedToClone(view)
    ? `the last clone has failed (${view.report.failedClone?.why}), and is tried again within minutes`
    : undefined;
}

export const hasJustFailedToClone = ({ report }: MemberView): boolean =>
  report?.failedClone !== undefined && report.failedClone.secondsAgo < CLONE_RETRY_SECONDS;

/** Returns the bytes on the member's volume apart from binary logs, or undefined if they are unknown. */
export function dataBytesOf(view: MemberView | undefined): number | undefined {
  const volume = readValue(view?.report?.agent, 'storage');
  return volume && (volume.bytes * (volume.usedPercent - volume.binlogPercent)) / 100;
}

function lacksRoom(view: MemberView, primary: MemberView): boolean {
  const own = readValue(view.report?.agent, 'storage');
  return !!own && own.bytes < (dataBytesOf(primary) ?? 0);
}

const UNPROVEN_PRIMARY = 'the primary is not known to have the rows that clients saw';
const MAY_HOLD_UNLOGGED = 'it may have the only copy of writes that bypassed the binary log';
const NO_EVIDENCE = 'it has not reported whether writes have bypassed its binary log';
const FAILING_PRIMARY = 'the volume of the primary fails';
/** How soon a failed clone of a working member is tried again. Each attempt takes it out of the group. */
const WORKING_MEMBER_RETRY_SECONDS = 3_600;

/**
 * Returns why a member whose rows the standing comparison has found to differ must not be rebuilt
 * automatically, or undefined if it may be.
 */
export function differenceRebuildObstacle(view: RespondingMember, facts: Facts): string | undefined {
  const { primary, comparison, unlogged } = facts;
  const { agent, failedClone } = view.report;
  if (mayHoldUnlogged(view, facts)) return MAY_HOLD_UNLOGGED;
  if (!currentFindingsOn(view, primary)?.count || !isPrimaryKnownRight(view, facts)) return UNPROVEN_PRIMARY;
  if (comparison.open?.repeats)
    return 'the members have differed again after two repairs, so first change the statement or the column that causes it';
  if (unlogged.unread.length > 0 || !readValue(agent, 'unlogged')) return NO_EVIDENCE;
  if (primary?.blocker === 'DiskError') return FAILING_PRIMARY;
  if (failedClone && failedClone.secondsAgo < WORKING_MEMBER_RETRY_SECONDS)
    return `the last clone has failed (${failedClone.why}), and the next one waits for an hour`;
  return cloneObstacle(view, facts);
}

/** Returns why a member whose applier fails must not be rebuilt automatically, or undefined if it may be. */
export function autoRebuildObstacle(view: RespondingMember, facts: Facts): string | undefined {
  const { primary, at } = facts;
  const { applierError: error, unlogged, agent } = view.report;
  if (!error || isResourceError(error)) return 'its data is not the cause';
  if (showsExtraData(error) && !isPrimaryKnownRight(view, facts))
    return `it may have a row or an object which the primary lacks, and ${UNPROVEN_PRIMARY}`;
  if (mayHoldUnlogged(view, facts)) return MAY_HOLD_UNLOGGED;
  if (mayHaveOnlyRightRows(view, facts)) return UNPROVEN_PRIMARY;
  // To rule out writes that bypassed the binary log, both the server and its agent must have reported. The
  // server shows the latest such writes, and the agent remembers those from before the server's last start.
  if (typeof unlogged !== 'object' || !readValue(agent, 'unlogged')) return NO_EVIDENCE;
  // A clone omits the transactions that the primary has received but not yet applied.
  if (!contains(parseGtidSet(primary?.report?.executed ?? ''), view.transactions))
    return 'the primary has not applied all of its transactions';
  if (primary?.blocker === 'DiskError') return FAILING_PRIMARY;
  const last = lastRebuild(facts, view.name);
  if (!last || !isDataCopyReplaced(last, [view])) return undefined;
  const due = rebuildEndTime(last, view) + (BACKOFFS_MS[last.count - 1] ?? MAX_BACKOFF_MS);
  return at.getTime() < due
    ? `it has failed again after a clone, so the next one waits until ${timestamp(new Date(due))}`
    : undefined;
}

/**
 * True if the member may hold the only copy of unlogged writes. Evidence on any member other than the primary
 * counts, because this member may be a clone of that one.
 */
export function mayHoldUnlogged(view: MemberView, { unlogged, settings, tables, primary }: Facts): boolean {
  const isUnexplained =
    [...tables.differing, ...unlogged.differing].includes(view) && unlogged.signs.length === 0;
  return (
    isUnexplained ||
    unlogged.signs.some(({ member }) => member !== primary?.name) ||
    unlogged.differences.some(({ from }) => from !== primary?.name) ||
    canSeparateMembers(settings)
  );
}

/** Whether a member's data may be replaced by a clone of the primary: on request, or because it cannot apply. */
import type { MysqlStatus } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { canClone, compareVersions } from '../../mysql/dialect.ts';
import { isOfResources, showsSurplus } from '../../mysql/group/applier-error.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import { readValue } from '../../mysql/protocol/values.ts';
import type { Facts } from './facts.ts';
import type { Answering, MemberView } from './member-view.ts';
import { harmOf } from './settings.ts';
import { isReplaced } from './tables.ts';

export type Rebuild = NonNullable<MysqlStatus['rebuilds']>[number];

const HOUR_MS = 3_600_000;
/** After the first clone of a series and after the second. */
const PAUSES_MS = [HOUR_MS / 6, HOUR_MS];
const LONGEST_PAUSE_MS = 24 * HOUR_MS;
/** A clone that fails before it drops anything costs little, as when a backup occupies the donor. */
const CLONE_RETRY_SECONDS = 60;

export const lastRebuild = ({ observed }: Facts, member: string | undefined): Rebuild | undefined =>
  observed.mysql.status?.rebuilds?.find(({ name }) => name === member);

/** Counted from the end of the clone, which may take longer than a pause. */
export const endOf = ({ time }: Rebuild, { answer }: MemberView): number =>
  Math.max(millisOf(time), answer?.clonedAt ?? 0);

/** The place of the member's next clone in its series. */
export function nextCount(view: Answering, facts: Facts): number {
  const last = lastRebuild(facts, view.name);
  if (!last || facts.at.getTime() - endOf(last, view) > 2 * LONGEST_PAUSE_MS) return 1;
  return last.count + Number(isReplaced(last, [view]));
}

/** The annotation has had its clone. It gets no second one if the member fails again before it is ONLINE. */
export function isRequestServed(facts: Facts): boolean {
  const last = lastRebuild(facts, facts.rebuildRequest);
  return last?.requested === true && isReplaced(last, facts.members);
}

/** Within a series, and before 8.0.37 within a release (MySQL manual, Clone Plugin Limitations). */
export function canCloneFrom({ version: donor = '' }: MemberView, { version = '' }: MemberView): boolean {
  const parts = [donor, version].every((one) => compareVersions(one, '8.0.37') >= 0) ? 2 : 3;
  return canClone(version) && donor.split(/\D/, parts).join() === version.split(/\D/, parts).join();
}

/** Why a clone would fail, perhaps after it has dropped the member's data. No annotation overrides these. */
export function cloneObstacle(view: Answering, { primary }: Facts): string | undefined {
  if (!primary?.steady) return 'there is no primary to clone';
  if (!canCloneFrom(primary, view)) return `MySQL ${view.version} cannot clone from ${primary.version}`;
  if (view.blocker) return 'its volume is full or fails';
  if (lacksRoom(view, primary)) return `its volume is too small for the data of ${primary.name}`;
  return hasJustFailedToClone(view)
    ? `the last clone has failed (${view.answer.failedClone?.why}), and is tried again within minutes`
    : undefined;
}

export const hasJustFailedToClone = ({ answer }: MemberView): boolean =>
  answer?.failedClone !== undefined && answer.failedClone.secondsAgo < CLONE_RETRY_SECONDS;

function lacksRoom(view: MemberView, primary: MemberView): boolean {
  const [own, donor] = [view, primary].map(({ answer }) => readValue(answer?.agent, 'storage'));
  return !!own && !!donor && own.bytes < (donor.bytes * (donor.usedPercent - donor.binlogPercent)) / 100;
}

/** Why a member that cannot apply is not cloned without being asked. */
export function healingObstacle(view: Answering, facts: Facts): string | undefined {
  const { primary, at } = facts;
  const { applierError: error, unlogged, agent } = view.answer;
  if (!error || isOfResources(error)) return 'its data is not the cause';
  if (showsSurplus(error)) return 'the error shows that it has a row or an object which the primary lacked';
  if (mayHoldUnlogged(view, facts)) return 'it may have the only copy of writes that bypassed the binary log';
  // the server has the newest signs, and the agent those from before its start
  if (typeof unlogged !== 'object' || !readValue(agent, 'unlogged'))
    return 'it has not told whether writes have bypassed its binary log';
  // a clone does not carry what the primary has only received
  if (!contains(parseGtidSet(primary?.answer?.executed ?? ''), view.transactions))
    return 'the primary has not applied all of its transactions';
  if (primary?.blocker === 'DiskError') return 'the volume of the primary fails';
  const last = lastRebuild(facts, view.name);
  if (!last || !isReplaced(last, [view])) return undefined;
  const due = endOf(last, view) + (PAUSES_MS[last.count - 1] ?? LONGEST_PAUSE_MS);
  return at.getTime() < due
    ? `it has failed again after a clone, so the next one waits until ${timestamp(new Date(due))}`
    : undefined;
}

/** A sign on any other member than the primary counts, as this one may be a clone of it. */
function mayHoldUnlogged(view: MemberView, { unlogged, settings, differing, primary }: Facts): boolean {
  const isUnexplained = differing.includes(view) && unlogged.signs.length === 0;
  return (
    isUnexplained ||
    unlogged.signs.some(({ member }) => member !== primary?.name) ||
    unlogged.differences.some(({ from }) => from !== primary?.name) ||
    settings.membersMayDiffer !== undefined ||
    settings.findings.some((finding) => harmOf(finding) === 'skipped')
  );
}

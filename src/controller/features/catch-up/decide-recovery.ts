/** Decides how a joining member gets the transactions that it lacks (docs/adr/0058). */
import { compareVersions } from '../../../mysql/dialect-for-version.ts';
import { canCatchUp } from '../../../mysql/group/catch-up-state.ts';
import { contains, parseGtidSet } from '../../../mysql/gtid.ts';
import type { Member } from '../../../mysql/members-interface.ts';
import { availableTo, joinsByClone } from '../../facts/clones-in-progress.ts';
import type { Facts } from '../../facts/facts.ts';
import { isResponding, type MemberView, type RespondingMember } from '../../facts/member-view.ts';
import { canCloneFrom } from '../../facts/rebuild-eligibility.ts';
import { type CatchUp, isMeasured, replaySecondsOf, secondsSpentOn } from './facts.ts';

/** A member that lacks fewer transactions joins at once. The number is low, because each may be large. */
const MIN_TO_CATCH_UP = 100;
/** For how long a member catches up before it may join without having gained on the group. */
const TRIAL_SECONDS = 60;
/** The longest replay that is left to distributed recovery, during which flow control slows the primary. */
const MAX_REPLAY_IN_GROUP_SECONDS = 300;
/** A working channel with a longer replay ahead needs no command. */
const FAR_SECONDS = 60;

/**
 * True if the member gains almost nothing, but is close enough and at least half as fast as the primary. The
 * clients then write as fast as secondaries can apply, and only flow control lets the member catch up.
 */
function needsFlowControl(catchUp: CatchUp): boolean {
  const { appliedPerMinute: applied = 0, writtenPerMinute: written = 0 } = catchUp;
  const isLevel = written >= 0.9 * applied && written <= 2 * applied;
  const isClose = replaySecondsOf(catchUp) <= MAX_REPLAY_IN_GROUP_SECONDS;
  return secondsSpentOn(catchUp) >= TRIAL_SECONDS && isLevel && isClose;
}

/** Returns the ONLINE members in the order in which they should serve as donors, which spares the primary. */
function donorsOf({ online, donor, primary }: Facts): readonly RespondingMember[] {
  const rank = (view: MemberView): number =>
    view.lag.isLagging || view.disk || view.deleting ? 3 : view === donor ? 0 : view === primary ? 2 : 1;
  return online.filter(isResponding).toSorted((one, other) => rank(one) - rank(other));
}

/** Returns the member whose binary log the joiner should read. Replication never goes to an older version. */
function logDonorFor({ report }: RespondingMember, facts: Facts): RespondingMember | undefined {
  const available = availableTo(report);
  return donorsOf(facts).find(
    (one) =>
      compareVersions(one.report.version, report.version) <= 0 &&
      contains(available, parseGtidSet(one.report.purged ?? '')),
  );
}

function byClone(view: RespondingMember, facts: Facts): Member | undefined {
  // A member that does not respond now may still have the logs that would save the joiner's data.
  if (view.report.executed !== '' && !facts.online.every(isResponding)) return undefined;
  const able = donorsOf(facts).filter((one) => canCloneFrom(one, view));
  const equal = able.filter((one) => !facts.differing.includes(one));
  const donors = (equal.length > 0 ? equal : able).map(({ name }) => name);
  return donors.length > 0 ? { ...view.member, recovery: { by: 'clone', donors } } : view.member;
}

/**
 * Returns the member as the command `join` should get it, or undefined if it needs no command now. Without a
 * suitable donor, the member enters the group at once, and distributed recovery reports what is missing.
 */
export function joinerOf(view: RespondingMember, facts: Facts): Member | undefined {
  const { member, report, catchUp, missing } = view;
  if (joinsByClone(view, facts)) return byClone(view, facts);
  if (!canCatchUp(report.version) || (!report.catchUp && missing < MIN_TO_CATCH_UP)) return member;
  if (catchUp && needsFlowControl(catchUp)) return member;
  const donor = logDonorFor(view, facts);
  if (!donor) return facts.online.every(isResponding) ? member : undefined;
  const channel = report.catchUp;
  const isWorking = channel?.isApplying && channel.isReceiving && channel.donor === donor.report.uuid;
  const isFar = catchUp && isMeasured(catchUp) && replaySecondsOf({ ...catchUp, missing }) > FAR_SECONDS;
  return isWorking && isFar && missing > 0
    ? undefined
    : { ...member, recovery: { by: 'catchUp', donors: [donor.name] } };
}

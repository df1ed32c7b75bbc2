/**
 * Measures how fast a member catches up outside its group. The reconciler keeps no state, so the last sample
 * is in the member's status.
 */
import type { MemberStatus } from '../../../api/mysql.ts';
import { millisOf } from '../../../api/timestamp.ts';
import { inSomeGroup } from '../../../mysql/group/group-from-majority-view.ts';
import { count, type GtidSet, isEmpty, parseGtidSet, subtract } from '../../../mysql/gtid.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';

export type CatchUp = NonNullable<MemberStatus['catchUp']>;

export interface CatchUpFacts {
  /** The number of the group's transactions that the member has not applied, or 0 if that is unknown. */
  readonly missing: number;
  /** The progress of the member's catch-up outside the group, if one runs. */
  readonly catchUp: CatchUp | undefined;
  /** The catch-up to report in the status. An interrupted one stays, so that donors keep their logs. */
  readonly catchUpStatus: CatchUp | undefined;
  /** True from the start of a clone into the member until it is ONLINE. */
  readonly isCloned: boolean;
}

/** The least time between two samples. Each one is a write of the status. */
const SAMPLE_MS = 30_000;
/** For how long the other members keep their binary logs for a catch-up that was interrupted. */
const INTERRUPTION_MS = 3_600_000;

export function catchUpFactsOf(
  report: SuccessfulReport | undefined,
  groupTransactions: GtidSet,
  before: MemberStatus | undefined,
  at: Date,
): CatchUpFacts {
  const hasClonedSince = (report?.clonedAt ?? 0) > Date.parse(before?.catchUp?.since ?? '');
  const isCloned = report?.state !== 'ONLINE' && Boolean(before?.cloned || report?.cloning || hasClonedSince);
  const last = hasClonedSince ? undefined : before?.catchUp;
  const executed = parseGtidSet(report?.executed ?? '');
  const missing = report ? count(subtract(groupTransactions, executed)) : 0;
  if (!report?.catchUp || isEmpty(groupTransactions))
    return { missing, catchUp: undefined, catchUpStatus: last && withoutSample(last, report, at), isCloned };
  const sample = { time: at.toISOString(), applied: count(executed), missing };
  const catchUp = withSample(last?.interrupted ? undefined : last, sample);
  return { missing, catchUp, catchUpStatus: catchUp, isCloned };
}

/** Returns what remains of a catch-up that cannot be measured now. Its rates start over after a restart. */
function withoutSample(last: CatchUp, report: SuccessfulReport | undefined, at: Date): CatchUp | undefined {
  if (at.getTime() - millisOf(last.time) > INTERRUPTION_MS) return undefined;
  if (!report) return last;
  return inSomeGroup(report) || report.cloning ? undefined : { ...last, interrupted: true };
}

function withSample(last: CatchUp | undefined, now: Pick<CatchUp, 'time' | 'applied' | 'missing'>): CatchUp {
  if (!last) return { ...now, since: now.time, missingAtStart: now.missing };
  const elapsedMs = millisOf(now.time) - millisOf(last.time);
  if (elapsedMs < SAMPLE_MS) return last;
  const perMinute = (transactions: number) => Math.max(0, Math.round((transactions * 60_000) / elapsedMs));
  const applied = now.applied - last.applied;
  return {
    ...last,
    ...now,
    appliedPerMinute: perMinute(applied),
    writtenPerMinute: perMinute(applied + now.missing - last.missing),
  };
}

const secondsFor = (transactions: number, perMinute: number): number =>
  perMinute > 0 ? (60 * transactions) / perMinute : Number.POSITIVE_INFINITY;

/**
 * Returns the seconds that the rest of the catch-up takes at the last rates. Infinite if it gains nothing.
 */
export const secondsLeftOf = ({ missing, appliedPerMinute = 0, writtenPerMinute = 0 }: CatchUp): number =>
  secondsFor(missing, appliedPerMinute - writtenPerMinute);

/** Returns the seconds that the rest of the catch-up takes at the average rates since its start. */
export const secondsLeftOnAverage = (catchUp: CatchUp): number =>
  secondsFor(catchUp.missing, (60 * (catchUp.missingAtStart - catchUp.missing)) / secondsSpentOn(catchUp));

/** Returns the seconds that the member needs to apply its present backlog, without any new writes. */
export const replaySecondsOf = ({ missing, appliedPerMinute = 0 }: CatchUp): number =>
  secondsFor(missing, appliedPerMinute);

export const secondsSpentOn = ({ since, time }: CatchUp): number =>
  (millisOf(time) - millisOf(since)) / 1_000;

export const isMeasured = ({ appliedPerMinute }: CatchUp): boolean => appliedPerMinute !== undefined;

/**
 * True if the member catches up, or did so at the last reconcile. It may then have applied a transaction
 * since the other members gave their reports, which is not errant.
 */
export const mayBeAhead = (report: SuccessfulReport | undefined, before: MemberStatus | undefined): boolean =>
  report?.catchUp !== undefined || (before?.catchUp !== undefined && !before.catchUp.interrupted);

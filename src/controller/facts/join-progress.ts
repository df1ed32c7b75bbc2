/**
 * Describes the progress of a member's start, clone or recovery. The figures are coarse, because every status
 * change triggers another reconcile.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { type CatchUp, type CatchUpFacts, isMeasured, secondsLeftOf } from '../features/catch-up/facts.ts';
import { isServer } from './pod-trouble.ts';

const STEP_PERCENT = 5;
/** The smallest backlog that is reported. A smaller one is applied within seconds. */
const MIN_TRANSACTIONS = 1_000;
const USUAL_START_MS = 60_000;

export const roundPercentDown = (percent: number): number => percent - (percent % STEP_PERCENT);

/** Rounds down to one significant digit. */
const roughly = (value: number): number => value - (value % 10 ** (String(value).length - 1));

/**
 * Describes the progress of a member that is starting or joining, or returns undefined if there is nothing to
 * report.
 */
export function describeJoinProgress(
  report: MemberReport,
  pod: Pod,
  { missing, catchUp }: Pick<CatchUpFacts, 'missing' | 'catchUp'>,
  now: Date,
): string | undefined {
  if (!report.answered) {
    const server = pod.status?.containerStatuses?.find(isServer);
    const isLate = now.getTime() - Date.parse(server?.state?.running?.startedAt ?? '') > USUAL_START_MS;
    // A server accepts no connections during crash recovery, so its progress shows only in its log.
    return report.busy === 'restarting' && isLate
      ? `a crash recovery or upgrade shows in kubectl logs ${report.name} -c ${SERVER_CONTAINER}`
      : undefined;
  }
  if (report.cloning) {
    const left = report.clonedPercent ? report.cloneSecondsLeft : undefined;
    return `${roundPercentDown(report.clonedPercent ?? 0)} % cloned${left === undefined ? '' : `, ${timeLeft(left)}`}`;
  }
  if (catchUp) return describeCatchUp(catchUp);
  const isLong = report.state === 'RECOVERING' && missing >= MIN_TRANSACTIONS;
  return isLong ? `at least ${roughly(missing)} transactions to apply` : undefined;
}

function timeLeft(seconds: number): string {
  if (seconds < 60) return 'less than a minute left';
  const [amount, unit] = seconds < 7_200 ? [seconds / 60, 'minute'] : [seconds / 3_600, 'hour'];
  return `about ${countWithNoun(Number(amount.toPrecision(1)), unit)} left`;
}

function describeCatchUp(catchUp: CatchUp): string {
  const work = `it catches up outside the group and has no vote until then: at least ${roughly(catchUp.missing)} transactions to apply`;
  if (!isMeasured(catchUp)) return work;
  const left = secondsLeftOf(catchUp);
  return `${work}, ${Number.isFinite(left) ? timeLeft(left) : 'and it is no faster than the primary'}`;
}

/**
 * Describes the progress of a member's start, clone or recovery. The figures are coarse, because every status
 * change triggers another reconcile.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import { count, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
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
  groupTransactions: GtidSet,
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
  if (report.cloning) return `${roundPercentDown(report.clonedPercent ?? 0)} % cloned`;
  if (report.state !== 'RECOVERING') return undefined;
  const left = count(subtract(groupTransactions, parseGtidSet(report.executed)));
  return left >= MIN_TRANSACTIONS ? `at least ${roughly(left)} transactions to apply` : undefined;
}

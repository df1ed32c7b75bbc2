/** How far long work is. The figures are coarse, because each change of the status wakes the function. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { SERVER_CONTAINER } from '../../api/names.ts';
import { count, type GtidSet, parseGtidSet, subtract } from '../../mysql/gtid.ts';
import type { MemberReport } from '../../mysql/members.ts';
import { isServer } from './pod-trouble.ts';

const STEP_PERCENT = 5;
/** A shorter backlog is gone within seconds. */
const LEAST_TRANSACTIONS = 1_000;
const USUAL_START_MS = 60_000;

export const inSteps = (percent: number): number => percent - (percent % STEP_PERCENT);

/** Rounds down to the first digit. */
const roughly = (value: number): number => value - (value % 10 ** (String(value).length - 1));

/** Of a member on its way into the group. Undefined: there is nothing to tell. */
export function progressOf(report: MemberReport, pod: Pod, groupHas: GtidSet, now: Date): string | undefined {
  if (!report.answered) {
    const server = pod.status?.containerStatuses?.find(isServer);
    const isLate = now.getTime() - Date.parse(server?.state?.running?.startedAt ?? '') > USUAL_START_MS;
    // a server takes no connection before its recovery is over
    return report.busy === 'restarting' && isLate
      ? `a crash recovery or upgrade shows in kubectl logs ${report.name} -c ${SERVER_CONTAINER}`
      : undefined;
  }
  if (report.cloning) return `${inSteps(report.clonedPercent ?? 0)} % cloned`;
  if (report.state !== 'RECOVERING') return undefined;
  const left = count(subtract(groupHas, parseGtidSet(report.executed)));
  return left >= LEAST_TRANSACTIONS ? `at least ${roughly(left)} transactions to apply` : undefined;
}

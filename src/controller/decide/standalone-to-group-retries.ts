/**
 * Handles timeouts, failures and backoff when a standalone member starts a group in order to scale up
 * (docs/adr/0029). Each attempt pauses writes, so after a failure the member serves standalone until the next
 * attempt. `status.bootstrap.growth` is set until the group runs. An attempt is in progress if
 * `status.bootstrap.standalone` is absent at the same time.
 */
import type { BootstrapRecord } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import type { Facts } from '../facts/facts.ts';
import type { RespondingMember } from '../facts/member-view.ts';
import type { Conclusion, Rule } from './rule-types.ts';

type Growth = NonNullable<BootstrapRecord['growth']>;

/**
 * The time after which an attempt to start the group counts as failed. A bootstrap normally takes a few
 * seconds, and one that crashes mysqld can be detected only by this timeout.
 */
const ATTEMPT_TIMEOUT_MS = 30_000;
/**
 * The minimum delay before a failed attempt is retried. It matches the resync, which triggers a reconcile
 * every five minutes while a Mysql is not Ready.
 */
const MIN_BACKOFF_MS = 300_000;
const MAX_BACKOFF_MS = 3_600_000;

/**
 * True if the member has applied every transaction that it has received. Otherwise it cannot run standalone,
 * because only Group Replication applies the rest of its relay log.
 */
export const hasAppliedAll = ({ report, transactions }: RespondingMember): boolean =>
  contains(parseGtidSet(report.executed), transactions);

/**
 * Returns the record of attempts to start the group, if it belongs to the current generation. Failures under
 * an earlier spec do not count.
 */
const growthOfThisGeneration = ({ bootstrapRecord, observed }: Facts): Growth | undefined =>
  bootstrapRecord?.growth?.generation === observed.mysql.metadata.generation
    ? bootstrapRecord?.growth
    : undefined;

export const nextAttempt = (facts: Facts): Growth => ({
  generation: facts.observed.mysql.metadata.generation ?? 0,
  at: timestamp(facts.at),
  failures: growthOfThisGeneration(facts)?.failures ?? 0,
});

export function backingOff(facts: Facts): Conclusion | undefined {
  const { message, retryAt } = growthOfThisGeneration(facts) ?? {};
  if (millisOf(retryAt) <= facts.at.getTime()) return undefined;
  return {
    state: 'ScalingUp',
    message: `${facts.primary?.name} keeps serving alone, because its group cannot start: ${message}. Remove the cause, or set spec.size back to 1. The next attempt pauses writes again, after ${retryAt} or when the spec changes.`,
    transitional: false,
  };
}

/**
 * Abandons the attempt to start a group if the standalone member could not be made read-only within the
 * timeout. Each further try would block all writers for a second.
 */
export const abandoningOnReadOnlyTimeout: Rule = (facts) =>
  isOverdue(facts)
    ? failed(
        facts,
        `it could not be made read-only within ${ATTEMPT_TIMEOUT_MS / 1_000} s, as under LOCK TABLES or a long write, or while an open transaction keeps its buffer pool from shrinking`,
        true,
      )
    : undefined;

/**
 * Returns a member to standalone mode if it has stopped serving to start a group, and that group has failed
 * or is no longer wanted. The rules in full-outage.ts then start the member. If the group comes up after all,
 * it stays, because a member accepts no start command while another is running.
 */
export const revertingToStandalone: Rule = (facts) => {
  const { bootstrapRecord, size, bootstrapPlan, at } = facts;
  const bootstrapMember = bootstrapPlan?.bootstrapMember;
  if (
    !bootstrapRecord?.growth ||
    bootstrapRecord.standalone ||
    bootstrapMember?.name !== bootstrapRecord.member ||
    !hasAppliedAll(bootstrapMember)
  )
    return undefined;
  if (size <= 1) {
    const { growth: _, ...rest } = bootstrapRecord;
    return servingAlone({ ...rest, standalone: true }, 'spec.size is 1 again');
  }
  const { refused } = bootstrapMember.report;
  if (refused?.failed !== 'group' && !isOverdue(facts)) return undefined;
  // Also count an error that was logged during this attempt. A start that cannot listen on its port logs the
  // error at once, but fails only a minute later.
  const isOfThisAttempt =
    refused &&
    (refused.failed ||
      at.getTime() - refused.secondsAgo * 1_000 >= millisOf(bootstrapRecord.growth.at) - 1_000);
  return isOfThisAttempt
    ? failed(facts, bootstrapMember.trouble.replace(/[.\s]+$/, ''), false)
    : failed(
        facts,
        `Group Replication did not start within ${ATTEMPT_TIMEOUT_MS / 1_000} s; see the log of ${bootstrapMember.name}`,
        true,
      );
};

const isOverdue = ({ bootstrapRecord, at }: Facts): boolean =>
  bootstrapRecord?.growth !== undefined &&
  at.getTime() - millisOf(bootstrapRecord.growth.at) > ATTEMPT_TIMEOUT_MS;

function failed({ bootstrapRecord, at }: Facts, message: string, isTimeout: boolean): Conclusion | undefined {
  if (!bootstrapRecord?.growth) return undefined;
  const { failures } = bootstrapRecord.growth;
  // Retry without backoff if the first attempt timed out. The time may have passed only because the
  // reconciler was not running.
  const backoffMs =
    isTimeout && failures === 0 ? 0 : Math.min(MIN_BACKOFF_MS * 2 ** failures, MAX_BACKOFF_MS);
  const retryAt = timestamp(new Date(at.getTime() + backoffMs));
  const growth = { ...bootstrapRecord.growth, failures: failures + 1, message, retryAt };
  return servingAlone({ ...bootstrapRecord, standalone: true, growth }, message);
}

const servingAlone = (bootstrap: BootstrapRecord, why: string): Conclusion => ({
  state: 'ScalingUp',
  message: `${bootstrap.member} goes back to serving alone: ${why}.`,
  transitional: true,
  bootstrap,
});

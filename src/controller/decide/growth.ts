/**
 * The attempts of a standalone member to start its group (docs/adr/0029). Each one pauses writes, so a failed one ends with the member serving
 * alone again, and the next one waits. `status.bootstrap.growth` is there until the group runs; without `standalone`, an attempt is under way.
 */
import type { BootstrapRecord } from '../../api/mysql.ts';
import { millisOf, timestamp } from '../../api/timestamp.ts';
import { contains, parseGtidSet } from '../../mysql/gtid.ts';
import type { Facts } from '../facts/facts.ts';
import type { Answering } from '../facts/member-view.ts';
import type { Conclusion, Rule } from './conclusion.ts';

type Growth = NonNullable<BootstrapRecord['growth']>;

/** Milliseconds. A bootstrap takes a few seconds. One that crashes mysqld leaves no other trace. */
const TIMEOUT = 30_000;
/** Milliseconds. The resync comes every five minutes while a Mysql is not Ready. */
const SHORTEST_PAUSE = 300_000;
const LONGEST_PAUSE = 3_600_000;

/** Only a group applies what a volume has in its relay log. */
export const hasAppliedAll = ({ answer, transactions }: Answering): boolean =>
  contains(parseGtidSet(answer.executed), transactions);

/** Failures under another spec do not count. */
const ofThisSpec = ({ bootstrapRecord, observed }: Facts): Growth | undefined =>
  bootstrapRecord?.growth?.generation === observed.mysql.metadata.generation
    ? bootstrapRecord?.growth
    : undefined;

export const nextAttempt = (facts: Facts): Growth => ({
  generation: facts.observed.mysql.metadata.generation ?? 0,
  at: timestamp(facts.at),
  failures: ofThisSpec(facts)?.failures ?? 0,
});

export function backingOff(facts: Facts): Conclusion | undefined {
  const { message, retryAt } = ofThisSpec(facts) ?? {};
  if (millisOf(retryAt) <= facts.at.getTime()) return undefined;
  return {
    state: 'ScalingUp',
    message: `${facts.primary?.name} keeps serving alone, because its group cannot start: ${message}. Remove the cause, or set spec.size back to 1. The next attempt pauses writes again, after ${retryAt} or when the spec changes.`,
    transitional: false,
  };
}

/** The member still serves, because the command to stop fails. Each one holds up all writers for a second. */
export const givingUpStop: Rule = (facts) =>
  isOverdue(facts)
    ? failed(
        facts,
        `it could not be made read-only within ${TIMEOUT / 1_000} s, as under LOCK TABLES or a long write`,
        true,
      )
    : undefined;

/**
 * The member has stopped serving, and its group has failed or is no longer wanted. The rules of the full outage then start it standalone. Should the
 * group come up after all, it stays: the member takes no command to start while one is running.
 */
export const givingUpGrowth: Rule = (facts) => {
  const { bootstrapRecord, size, bootstrapPlan, at } = facts;
  const starter = bootstrapPlan?.starter;
  if (
    !bootstrapRecord?.growth ||
    bootstrapRecord.standalone ||
    starter?.name !== bootstrapRecord.member ||
    !hasAppliedAll(starter)
  )
    return undefined;
  if (size <= 1) {
    const { growth: _, ...rest } = bootstrapRecord;
    return servingAlone({ ...rest, standalone: true }, 'spec.size is 1 again');
  }
  const { refused } = starter.answer;
  if (refused?.failed !== 'group' && !isOverdue(facts)) return undefined;
  // a start that cannot listen logs its error at once, and fails a minute later
  const isOfThisAttempt =
    refused &&
    (refused.failed ||
      at.getTime() - refused.secondsAgo * 1_000 >= millisOf(bootstrapRecord.growth.at) - 1_000);
  return isOfThisAttempt
    ? failed(facts, starter.trouble.replace(/[.\s]+$/, ''), false)
    : failed(
        facts,
        `Group Replication did not start within ${TIMEOUT / 1_000} s; see the log of ${starter.name}`,
        true,
      );
};

const isOverdue = ({ bootstrapRecord, at }: Facts): boolean =>
  bootstrapRecord?.growth !== undefined && at.getTime() - millisOf(bootstrapRecord.growth.at) > TIMEOUT;

function failed({ bootstrapRecord, at }: Facts, message: string, isTimeout: boolean): Conclusion | undefined {
  if (!bootstrapRecord?.growth) return undefined;
  const { failures } = bootstrapRecord.growth;
  // a single timeout may only mean that the reconciler was away
  const pause = isTimeout && failures === 0 ? 0 : Math.min(SHORTEST_PAUSE * 2 ** failures, LONGEST_PAUSE);
  const retryAt = timestamp(new Date(at.getTime() + pause));
  const growth = { ...bootstrapRecord.growth, failures: failures + 1, message, retryAt };
  return servingAlone({ ...bootstrapRecord, standalone: true, growth }, message);
}

const servingAlone = (bootstrap: BootstrapRecord, why: string): Conclusion => ({
  state: 'ScalingUp',
  message: `${bootstrap.member} goes back to serving alone: ${why}.`,
  transitional: true,
  bootstrap,
});

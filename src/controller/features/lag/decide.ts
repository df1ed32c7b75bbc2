/** Members that are behind: they get no reads, are the last choice for a primary, and the status names them. */

import { DEFAULT_REPLICATION } from '../../../mysql/protocol/applier.ts';
import type { Rule } from '../../decide/conclusion.ts';
import { names } from '../../decide/sentences.ts';
import { needsUnreadyReaders, publishesUnready } from '../../decide/unready-readers.ts';
import { isTakingOver } from '../../facts/blocked.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { backlogOf } from './facts.ts';

const isUnready = ({ pod }: MemberView): boolean =>
  pod?.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'False') ?? false;

/** The members behind the read Service. A label decides, and not readiness, so lag never holds up a drain. */
export function readersOf(facts: Facts): readonly MemberView[] {
  const { online, primary } = facts;
  const fresh = online.filter((view) => view !== primary && !view.lag.isLagging);
  // the probe finds a member ready only some time after it has rejoined
  const isServed = fresh.some(
    (view) => !isUnready(view) || publishesUnready(facts) || needsUnreadyReaders(facts),
  );
  return isServed || !primary ? fresh : [...fresh, primary];
}

/** Of equally fresh ones, the first. */
export const freshestOf = (all: readonly MemberView[]): MemberView | undefined =>
  all.toSorted(
    ({ lag: one }, { lag: other }) =>
      Number(one.isLagging ?? false) - Number(other.isLagging ?? false) || one.seconds - other.seconds,
  )[0];

/** Empty while no member lags. */
export function lagMessage(facts: Facts): string {
  const { online, spec, primary, preferredPrimary } = facts;
  const lagging = online.filter(({ lag }) => lag.isLagging);
  if (lagging.length === 0) return '';
  const { maxLagSeconds, applierGracePeriodSeconds } = { ...DEFAULT_REPLICATION, ...spec.replication };
  const blocked = lagging.filter(({ lag }) => lag.blockedBy);
  return [
    `${names(lagging)} fell more than ${maxLagSeconds} s behind (spec.replication.maxLagSeconds) and left the read Service.`,
    ...blocked.map(({ name, lag }) => `Replication on ${name} waits for ${lag.blockedBy}.`),
    blocked.length > 0 &&
      `Such sessions are ended after ${applierGracePeriodSeconds} s (spec.replication.applierGracePeriodSeconds), except a repeated clone.`,
    primary && readersOf(facts).includes(primary) && `The primary ${primary.name} serves reads meanwhile.`,
    preferredPrimary?.lag.isLagging &&
      `The switchover to ${preferredPrimary.name} waits until it has caught up.`,
  ]
    .filter(Boolean)
    .join(' ');
}

/** The agents wake the function when it ends. */
export const replicaLagging: Rule = (facts) => {
  const message = lagMessage(facts);
  return message ? { state: 'ReplicaLagging', message, transitional: false } : undefined;
};

/** No planned change may begin, and what this primary tells of its data is out of date. */
export const applyingBacklog: Rule = ({ primary }) => {
  // a full volume is the better explanation, and has its own ways out
  if (!primary?.answer || primary.blocker || !isTakingOver(primary.answer)) return undefined;
  // one digit, so that the status is not written at each requeue
  const left = Number(backlogOf(primary.answer).toPrecision(1));
  return {
    state: 'ApplyingBacklog',
    message: `${primary.name} is the new primary, and holds statements until it has applied its backlog: about ${left} ${left === 1 ? 'transaction' : 'transactions'} to go.`,
    transitional: true,
  };
};

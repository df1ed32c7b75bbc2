/** Members that are behind: they are the last choice for reads and for a primary, and the status names them. */

import { DEFAULT_REPLICATION } from '../../../mysql/protocol/applier.ts';
import type { Rule } from '../../decide/conclusion.ts';
import { names } from '../../decide/sentences.ts';
import { isUnready, needsUnreadyReaders, publishesUnready } from '../../decide/unready-readers.ts';
import { isTakingOver } from '../../facts/blocked.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { backlogOf } from './facts.ts';

/**
 * The members behind the read Service. A label decides, and not readiness, so lag never holds up a drain. Lag
 * never adds the primary, because the readers would take the writers' connections and block their DDL.
 */
export function readersOf(facts: Facts): readonly MemberView[] {
  const { online, primary } = facts;
  const secondaries = online.filter((view) => view !== primary);
  const fresh = secondaries.filter((view) => !view.lag.isLagging);
  // The Service leaves out a pod that is not ready, as for some seconds after its member has rejoined.
  const canServe = (view: MemberView): boolean =>
    !isUnready(view) || publishesUnready(facts) || needsUnreadyReaders(facts);
  if (fresh.some((view) => canServe(view) && !view.deleting)) return fresh;
  return secondaries.some(canServe) || !primary ? secondaries : [...secondaries, primary];
}

/** Of equally fresh ones, the first. */
export const freshestOf = (all: readonly MemberView[]): MemberView | undefined =>
  all.toSorted(
    ({ lag: one }, { lag: other }) =>
      Number(one.isLagging ?? false) - Number(other.isLagging ?? false) || one.seconds - other.seconds,
  )[0];

/** Empty while no member lags. */
export function lagMessage(facts: Facts): string {
  const { online, spec, preferredPrimary } = facts;
  const lagging = online.filter(({ lag }) => lag.isLagging);
  if (lagging.length === 0) return '';
  const { maxLagSeconds, applierGracePeriodSeconds } = { ...DEFAULT_REPLICATION, ...spec.replication };
  const blocked = lagging.filter(({ lag }) => lag.blockedBy);
  const effect = readersOf(facts).some(({ lag }) => lag.isLagging)
    ? '. No other secondary can take over the read Service, so reads are stale'
    : ' and left the read Service';
  return [
    `${names(lagging)} fell more than ${maxLagSeconds} s behind (spec.replication.maxLagSeconds)${effect}.`,
    ...blocked.map(({ name, lag }) => `Replication on ${name} waits for ${lag.blockedBy}.`),
    blocked.length > 0 &&
      `Such sessions are ended after ${applierGracePeriodSeconds} s (spec.replication.applierGracePeriodSeconds), except a repeated clone.`,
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

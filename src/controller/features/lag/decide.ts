/**
 * Handles replica lag. Lagging members are the last choice for reads and for a new primary, and the status
 * names them.
 */

import { LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { DEFAULT_REPLICATION } from '../../../mysql/agent-protocol/replica-lag-codecs.ts';
import { names } from '../../decide/message-parts.ts';
import {
  isPublishingNotReadyAddresses,
  isUnready,
  needsNotReadyAddresses,
} from '../../decide/publish-not-ready-addresses.ts';
import type { Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { isTakingOver } from '../../facts/write-blockers.ts';
import { isWarming } from '../warm-up/facts.ts';
import { backlogOf } from './facts.ts';

/**
 * Returns the members that the read Service should select. A label selects them rather than readiness, so
 * that lag never blocks a node drain. Lag never sends reads to the primary, because readers would use up the
 * writers' connections and block their DDL. A member that loads its buffer pool waits while a warm one
 * serves.
 */
export function readersOf(facts: Facts): readonly MemberView[] {
  const { online, primary } = facts;
  const secondaries = online.filter((view) => view !== primary);
  const fresh = secondaries.filter((view) => !view.lag.isLagging);
  // The Service normally excludes unready pods, and a pod stays unready for some seconds after its member
  // rejoins.
  const canServe = (view: MemberView): boolean =>
    !isUnready(view) || isPublishingNotReadyAddresses(facts) || needsNotReadyAddresses(facts);
  const warm = fresh.filter((view) => !isWarming(view));
  if (warm.some((view) => canServe(view) && !view.deleting)) return warm;
  // A warm primary keeps the reads that it took over while the secondaries were away.
  if (primary?.pod?.metadata.labels?.[LABEL.reads] && !isWarming(primary) && secondaries.every(isWarming))
    return [primary];
  if (fresh.some((view) => canServe(view) && !view.deleting)) return fresh;
  return secondaries.some(canServe) || !primary ? secondaries : [...secondaries, primary];
}

/** Returns the member with the least replica lag. A tie goes to a warm one, and then to the first. */
export const freshestOf = (all: readonly MemberView[]): MemberView | undefined =>
  all.toSorted(
    (one, other) =>
      Number(one.lag.isLagging ?? false) - Number(other.lag.isLagging ?? false) ||
      one.lag.seconds - other.lag.seconds ||
      Number(isWarming(one)) - Number(isWarming(other)),
  )[0];

/** Returns the status message about lagging members, or an empty string if none lags. */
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

/**
 * The rule for the state ReplicaLagging. It needs no requeue, because the agents notify the reconciler when
 * the lag ends.
 */
export const replicaLagging: Rule = (facts) => {
  const message = lagMessage(facts);
  return message ? { state: 'ReplicaLagging', message, transitional: false } : undefined;
};

/**
 * The rule for a new primary that is still applying its backlog. No planned change may begin meanwhile, and
 * the primary's report about its data is out of date.
 */
export const applyingBacklog: Rule = ({ primary }) => {
  // If something such as a full volume blocks the primary, a later rule reports that cause and its remedy.
  if (!primary?.report || primary.blocker || !isTakingOver(primary.report)) return undefined;
  // Round to one significant digit, so that the status is not rewritten on every requeue.
  const left = Number(backlogOf(primary.report).toPrecision(1));
  return {
    state: 'ApplyingBacklog',
    message: `${primary.name} is the new primary, and holds statements until it has applied its backlog: about ${left} ${left === 1 ? 'transaction' : 'transactions'} to go.`,
    transitional: true,
  };
};

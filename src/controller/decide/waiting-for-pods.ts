/** The rule for the state WaitingForPods. */

import { waitsForLeftoverPods } from '../facts/postpone-pod-creation.ts';
import { describeMemberProblems, names } from './message-parts.ts';
import type { Rule } from './rule-types.ts';

export const UNKNOWN_AGENT_IMAGE =
  'The operator does not know its own image, which the member agent runs: set OPERATOR_IMAGE on it.';

/**
 * Matches if members' pods are missing or not running, in a cluster that has a group or never had one. If the
 * cluster has lost its group, QuorumLost or FullOutage reports the missing pods instead, with advice on
 * recovery.
 */
export const waitingForPods: Rule = (facts) => {
  const { group, bootstrapRecord, replicas, staying, members, acceptedLosses, observed } = facts;
  if (waitsForLeftoverPods(facts)) {
    return {
      state: 'WaitingForPods',
      message: `Waiting for the pods of the deleted Mysql of this name to end: ${names(observed.leftoverPods.map((name) => ({ name })))}.`,
      transitional: true,
    };
  }
  if (replicas === 0) {
    const canCreate = observed.children.statefulSet !== undefined || observed.jobs.image !== undefined;
    const message = canCreate ? 'The StatefulSet is being created.' : UNKNOWN_AGENT_IMAGE;
    return { state: 'WaitingForPods', message, transitional: true };
  }
  if (!group && bootstrapRecord) return undefined;
  const needed = group ? staying : members.filter((one) => !acceptedLosses.has(one.name));
  const waiting = needed.filter(({ state }) => state === 'Missing' || state === 'NotReady');
  return waiting.length === 0
    ? undefined
    : {
        state: 'WaitingForPods',
        message: `Waiting for ${names(waiting)}: ${describeMemberProblems(waiting)}.`,
        transitional: !waiting.some(({ stuck }) => stuck),
      };
};

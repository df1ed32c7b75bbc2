/**
 * Reports failing agents in the status, with the cause and the remedy. A member whose agent fails keeps
 * serving, and its pod is not replaced for that reason.
 */

import type { Conclusion, Rule } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';

export const failingAgents: Rule = (facts) => agentFailing(facts.staying);

/**
 * Returns the state AgentFailing if the agent of any of these members is failing, and undefined otherwise.
 */
export function agentFailing(members: readonly MemberView[]): Conclusion | undefined {
  const causes = causesOf(members);
  const first = members.find(({ agent }) => agent?.failure);
  if (!first) return undefined;
  return {
    state: 'AgentFailing',
    message:
      `${causes.join(' ')} MySQL keeps serving. See kubectl describe pod ${first.name} and kubectl logs ${first.name} -c ${first.agent?.container}. ` +
      'Make the image available, or install an operator version that works: it replaces failing agents first.',
    transitional: false,
  };
}

/**
 * Returns one sentence for each failing agent, for the messages of states that take precedence over
 * AgentFailing.
 */
export const failingAgentMessages = ({ staying }: Facts): readonly string[] => causesOf(staying);

const causesOf = (members: readonly MemberView[]): readonly string[] =>
  members.flatMap(({ name, agent }) => (agent?.failure ? [`The agent of ${name} ${agent.failure}.`] : []));

/** A member whose agent fails keeps serving, and its pod is not replaced for that. The status names the cause and the way out. */

import type { Conclusion, Rule } from '../../decide/conclusion.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';

export const failingAgents: Rule = (facts) => agentFailing(facts.staying);

/** Undefined: none of these members has an agent that fails. */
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

/** For states that would hide it. */
export const agentSentences = ({ staying }: Facts): readonly string[] => causesOf(staying);

const causesOf = (members: readonly MemberView[]): readonly string[] =>
  members.flatMap(({ name, agent }) => (agent?.failure ? [`The agent of ${name} ${agent.failure}.`] : []));

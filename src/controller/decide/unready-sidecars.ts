/**
 * The rules for sidecar containers that are not ready. Such a sidecar takes its member out of the read
 * Service although the server is ONLINE.
 */

import type { MemberView } from '../facts/member-view.ts';
import { sidecarTrouble } from '../facts/pod-trouble.ts';
import { agentFailing } from '../features/agent/decide-agent-failing-state.ts';
import { names } from './message-parts.ts';
import type { Conclusion, Rule } from './rule-types.ts';

/**
 * Halts a rollout while a sidecar or the agent of an updated pod is not ready, because the same template
 * would break the next member too.
 */
export const haltingRollout: Rule = ({ staying }) => {
  if (!staying.some(({ outdated }) => outdated)) return undefined;
  const replaced = staying.filter(({ outdated }) => !outdated);
  return (
    waitingFor(replaced, 'The rolling update waits') ?? agentFailing(replaced) ?? waitingForAgents(replaced)
  );
};

function waitingForAgents(members: readonly MemberView[]): Conclusion | undefined {
  const away = members.filter(({ agent }) => agent?.isAway);
  if (away.length === 0) return undefined;
  const message = `The rolling update waits for the agent of ${names(away)}.`;
  return { state: 'RollingOut', message, transitional: true };
}

export const unreadySidecars: Rule = ({ staying }) =>
  waitingFor(staying, 'The read Service leaves out pods that are not Ready');

function waitingFor(members: readonly MemberView[], effect: string): Conclusion | undefined {
  const troubles = members.flatMap(({ name, pod }) => {
    const trouble = pod && sidecarTrouble(pod);
    return trouble ? [{ ...trouble, name }] : [];
  });
  if (troubles.length === 0) return undefined;
  return {
    state: 'WaitingForPods',
    message: `${effect}: ${troubles.map(({ name, why }) => `${name} ${why}`).join('; ')}.`,
    transitional: !troubles.some(({ stuck }) => stuck),
  };
}

/**
 * Replaces the agent containers of running members in place after an operator upgrade (docs/adr/0026). No
 * server restarts, so this rollout has no state of its own and runs alongside the state that the rules
 * choose.
 */

import { type AgentReplacement, agentStatusOf } from '../../../api/agent-image-annotations.ts';
import { agentContainerOf } from '../../../api/find-agent-container.ts';
import { ANNOTATION } from '../../../api/object-names-labels-and-ports.ts';
import { timestamp } from '../../../api/timestamp.ts';
import { identityOf } from '../../../kubernetes/client-interface.ts';
import type { Action } from '../../actions/action.ts';
import { names } from '../../decide/message-parts.ts';
import {
  isPublishingNotReadyAddresses,
  needsNotReadyAddresses,
  setPublishNotReadyAddresses,
} from '../../decide/publish-not-ready-addresses.ts';
import type { Conclusion } from '../../decide/rule-types.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { cannotCompare } from '../follow/facts-promotion-comparison.ts';

export interface AgentRollout {
  /** The message for the Progressing condition, or undefined if no rollout is in progress. */
  readonly progress: string | undefined;
  readonly actions: readonly Action[];
}

export function agentRollout(facts: Facts, conclusion: Conclusion): AgentRollout {
  if (conclusion.allowedWork === 'none') return { progress: undefined, actions: [] };
  const { members, agentRelease } = facts;
  const wasPublishing = isPublishingNotReadyAddresses(facts);
  const step = repair(facts) ?? nextStep(facts, conclusion);
  // The readiness probe may fail until a pod's agent is up again, so unready addresses stay published until
  // then.
  const awaited = members.filter(({ agent, steady }) => wasPublishing && steady && agent?.isUp === false);
  const starting = awaited.filter(({ agent }) => !agent?.failure);
  // While two operator versions overlap, the other one may be about to replace the next agent. The read
  // Service must then keep publishing unready addresses.
  const isOtherOperatorsRollout =
    wasPublishing &&
    !agentRelease.image &&
    members.some(({ agent }) => agent && agent.image !== agentRelease.record?.image);
  const isWanted =
    step !== undefined || awaited.length > 0 || isOtherOperatorsRollout || needsNotReadyAddresses(facts);
  return {
    progress: step?.progress ?? (starting.length > 0 ? waitingFor(starting) : undefined),
    actions: [...setPublishNotReadyAddresses(facts, isWanted), ...(step?.actions ?? [])],
  };
}

const outdatedOf = ({ staying, agentRelease: { image } }: Facts): readonly MemberView[] =>
  staying.filter(({ agent, deleting }) => image && agent && agent.image !== image && !deleting);

/**
 * Replaces all outdated agents that are failing, regardless of other work. Replacing a failing agent cannot
 * make things worse, and the current state may be waiting for that agent.
 */
function repair(facts: Facts): AgentRollout | undefined {
  const failing = outdatedOf(facts).filter(({ agent }) => agent?.failure);
  if (failing.length === 0) return undefined;
  return { progress: replacing(failing), actions: failing.flatMap((member) => replaceAgent(facts, member)) };
}

/**
 * Returns the next step of the rollout, which replaces one agent at a time: the secondaries from the highest
 * ordinal down, then the primary.
 */
function nextStep(facts: Facts, conclusion: Conclusion): AgentRollout | undefined {
  const outdated = outdatedOf(facts);
  if (outdated.length === 0 || !canRestartAgent(facts, conclusion)) return undefined;
  const unproven = facts.staying.filter(
    (member) => member.agent && !outdated.includes(member) && !member.agent.isUp,
  );
  // Halt if an updated agent is failing, because the same image would break the next agent too.
  if (unproven.some(({ agent }) => agent?.failure)) return undefined;
  if (unproven.length > 0) return { progress: waitingFor(unproven), actions: [] };
  const next =
    outdated.find(({ agent }) => agent?.isAway) ??
    outdated.findLast((member) => member !== facts.primary) ??
    outdated[0];
  // Replace the agent only once the live Service publishes unready addresses. Otherwise the pod could be
  // removed from the endpoints while its agent restarts.
  return (
    next && {
      progress: replacing([next]),
      actions: isPublishingNotReadyAddresses(facts) ? replaceAgent(facts, next) : [],
    }
  );
}

/**
 * True if an agent can be restarted safely: every member serves, and no agent is needed for a switchover, a
 * promotion or spec.initSql, or to report why writes are blocked.
 */
const canRestartAgent = (
  { staying, primary, initSql, follow, observed }: Facts,
  { state, transitional }: Conclusion,
): boolean =>
  primary !== undefined &&
  staying.every(({ steady, blocker }) => steady && !blocker) &&
  !transitional &&
  // Restart no agent during a follower's promotion, unless the promotion waits for a comparison with the
  // source that the old agent cannot run.
  (state !== 'Promoting' || (cannotCompare(primary) && follow?.comparison?.state === 'Pending')) &&
  initSql?.step !== 'running' &&
  observed.sleepRecord === undefined;

function replaceAgent({ agentRelease: { image }, at }: Facts, { pod }: MemberView): readonly Action[] {
  const container = agentContainerOf(pod?.spec);
  if (!pod || !container || !image) return [];
  const replacement: AgentReplacement = {
    image,
    at: timestamp(at),
    previousImage: container.image ?? '',
    previousContainer: agentStatusOf(pod)?.containerID,
  };
  const annotations = { [ANNOTATION.agentReplaced]: JSON.stringify(replacement) };
  return [
    {
      do: 'setImage',
      target: identityOf('Pod', pod),
      patch: { container: container.name, image, annotations },
    },
  ];
}

const replacing = (members: readonly MemberView[]): string => `Replacing the agent of ${names(members)}.`;
const waitingFor = (members: readonly MemberView[]): string =>
  `Waiting for the agent of ${names(members)} to come up.`;

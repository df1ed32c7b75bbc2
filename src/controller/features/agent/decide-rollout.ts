/**
 * After an upgrade of the operator, running members get its agent in place (docs/adr/0026). No server restarts, so this is no state of its own:
 * it goes on beside the state that the rules have found.
 */
import { agentContainerOf } from '../../../api/agent-container.ts';
import { agentStatusOf, type Replacement } from '../../../api/agent-image.ts';
import { ANNOTATION } from '../../../api/names.ts';
import { timestamp } from '../../../api/timestamp.ts';
import { identityOf } from '../../../kubernetes/cluster.ts';
import type { Action } from '../../actions/action.ts';
import type { Conclusion } from '../../decide/conclusion.ts';
import { names } from '../../decide/sentences.ts';
import { needsUnreadyReaders, publishesUnready, publishUnready } from '../../decide/unready-readers.ts';
import type { Facts } from '../../facts/facts.ts';
import type { MemberView } from '../../facts/member-view.ts';
import { cannotCompare } from '../follow/facts-promotion-proof.ts';

export interface AgentRollout {
  /** For the condition Progressing. Undefined: nothing is under way. */
  readonly progress: string | undefined;
  readonly actions: readonly Action[];
}

export function agentRollout(facts: Facts, conclusion: Conclusion): AgentRollout {
  if (conclusion.allowedWork === 'none') return { progress: undefined, actions: [] };
  const { members, agentRelease } = facts;
  const wasPublishing = publishesUnready(facts);
  const step = repair(facts) ?? nextStep(facts, conclusion);
  // until its agent is up again, the probe may still take a pod for unready
  const awaited = members.filter(({ agent, steady }) => wasPublishing && steady && agent?.isUp === false);
  const starting = awaited.filter(({ agent }) => !agent?.failure);
  // another version of the operator may be about to replace the next agent
  const isOfAnother =
    wasPublishing &&
    !agentRelease.image &&
    members.some(({ agent }) => agent && agent.image !== agentRelease.record?.image);
  const isWanted = step !== undefined || awaited.length > 0 || isOfAnother || needsUnreadyReaders(facts);
  return {
    progress: step?.progress ?? (starting.length > 0 ? waitingFor(starting) : undefined),
    actions: [...publishUnready(facts, isWanted), ...(step?.actions ?? [])],
  };
}

const outdatedOf = ({ staying, agentRelease: { image } }: Facts): readonly MemberView[] =>
  staying.filter(({ agent, deleting }) => image && agent && agent.image !== image && !deleting);

/** An agent that fails has nothing to lose, and the state may be waiting for it. So it gets the new image whatever else goes on. */
function repair(facts: Facts): AgentRollout | undefined {
  const failing = outdatedOf(facts).filter(({ agent }) => agent?.failure);
  if (failing.length === 0) return undefined;
  return { progress: replacing(failing), actions: failing.flatMap((member) => replaceAgent(facts, member)) };
}

/** One member at a time: the secondaries from the highest ordinal down, and the primary last. */
function nextStep(facts: Facts, conclusion: Conclusion): AgentRollout | undefined {
  const outdated = outdatedOf(facts);
  if (outdated.length === 0 || !isQuiet(facts, conclusion)) return undefined;
  const unproven = facts.staying.filter(
    (member) => member.agent && !outdated.includes(member) && !member.agent.isUp,
  );
  // the same image would break the next member, too
  if (unproven.some(({ agent }) => agent?.failure)) return undefined;
  if (unproven.length > 0) return { progress: waitingFor(unproven), actions: [] };
  const next =
    outdated.find(({ agent }) => agent?.isAway) ??
    outdated.findLast((member) => member !== facts.primary) ??
    outdated[0];
  // Only the live Service counts: the endpoints must not learn of the unready pod first
  return (
    next && { progress: replacing([next]), actions: publishesUnready(facts) ? replaceAgent(facts, next) : [] }
  );
}

/** Every member serves, and none needs its agent for a handover, a promotion, a file of spec.initSql or to report what blocks its writes. */
const isQuiet = (
  { staying, primary, initSql, follow, observed }: Facts,
  { state, transitional }: Conclusion,
): boolean =>
  primary !== undefined &&
  staying.every(({ steady, blocker }) => steady && !blocker) &&
  !transitional &&
  // a promotion that waits for proof needs the new agent
  (state !== 'Promoting' || (cannotCompare(primary) && follow?.comparison?.state === 'Pending')) &&
  initSql?.step !== 'running' &&
  observed.sleepNote === undefined;

function replaceAgent({ agentRelease: { image }, at }: Facts, { pod }: MemberView): readonly Action[] {
  const container = agentContainerOf(pod?.spec);
  if (!pod || !container || !image) return [];
  const replacement: Replacement = {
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

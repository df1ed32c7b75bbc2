/**
 * Assesses the health of a member's agent from its container status and from the values that it publishes on
 * its MySQL server.
 */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import {
  type AgentReplacement,
  agentImageOn,
  agentReplacementOn,
  agentStatusOf,
} from '../../../api/agent-image-annotations.ts';
import { agentContainerOf } from '../../../api/find-agent-container.ts';
import { SERVER_CONTAINER } from '../../../api/object-names-labels-and-ports.ts';
import { millisOf } from '../../../api/timestamp.ts';
import type { SuccessfulReport } from '../../../mysql/members-interface.ts';
import { STARTING_REASONS } from '../../facts/pod-trouble.ts';

export interface MemberAgent {
  readonly container: string;
  /** The agent image that the operator requested for this pod. */
  readonly image: string;
  /**
   * True if the agent has run the requested image for a minimum time, publishes its values, and the server's
   * readiness probe passes.
   */
  readonly isUp: boolean;
  /**
   * True if the agent is not running, is failing, or was just replaced. Missing published values then mean
   * nothing, and the pod may be unready.
   */
  readonly isAway: boolean;
  /**
   * Why the agent will not recover by itself, worded to follow "The agent of db-1". The text stays the same
   * across restart attempts.
   */
  readonly failure: string | undefined;
  /**
   * True if the agent runs again after a crash, but not yet for long enough to count as stable. No event
   * marks that moment, so the reconciler must requeue.
   */
  readonly isRecovering?: true;
}

/** How long an agent must run before it counts as up. Most crashes happen right after the start. */
const MIN_UPTIME_MS = 10_000;
/**
 * How long an agent must run before it counts as stable. An exit after a shorter run counts as a crash loop.
 */
const STABLE_UPTIME_MS = 60_000;
/** How long after an image change the pod's status may still describe the previous image. */
const KUBELET_LAG_MS = 5_000;
/**
 * The time allowed for pulling the agent's image. The agent then has the same time to publish its first
 * value.
 */
const START_TIMEOUT_MS = 120_000;

export const hasPublished = (report: SuccessfulReport | undefined): boolean =>
  Object.keys(report?.agent ?? {}).length > 0;

/**
 * Returns the health of a pod's agent. `anyPublishes` is false if no member shows any published value, for
 * example because performance_schema is off.
 *
 * Legacy (pods of 3b61ee4): Pods of that release have no separate agent container, so the health of their
 * agent is undefined.
 */
export function agentHealthOf(
  pod: Pod,
  report: SuccessfulReport | undefined,
  now: Date,
  anyPublishes = true,
): MemberAgent | undefined {
  const container = agentContainerOf(pod.spec);
  const image = agentImageOn(pod);
  if (!container || image === undefined) return undefined;
  const age = (time: string | undefined): number => now.getTime() - millisOf(time);
  const replacement = agentReplacementOn(pod);
  const status = agentStatusOf(pod);
  const server = pod.status?.containerStatuses?.find(({ name }) => name === SERVER_CONTAINER);
  const running = isOfImage(status, container.image, replacement) ? status?.state?.running : undefined;
  const uptime = running ? age(running.startedAt) : 0;
  const publishes = hasPublished(report);
  // An agent is known to work once it has run for a while and publishes values on its server. If no member
  // shows such values, wait longer, until the readiness probe (every 30 s) has tested this agent rather than
  // its predecessor.
  const isProven = publishes ? uptime >= MIN_UPTIME_MS : !anyPublishes && uptime >= STABLE_UPTIME_MS;
  const publishesNothing = report?.state === 'ONLINE' && !publishes && !server?.ready;

  const failureOf = (): string | undefined => {
    // A stopped agent is no failure while the pod terminates or mysqld is not running.
    if (pod.metadata?.deletionTimestamp || !server?.state?.running) return undefined;
    if (age(replacement?.at) < KUBELET_LAG_MS) return undefined;
    const cause =
      cannotStart(status, image) ?? (uptime < STABLE_UPTIME_MS ? crashOf(status, replacement) : undefined);
    if (cause) return cause;
    if (!running) {
      const since = [replacement?.at, server.state.running.startedAt, status?.state?.terminated?.finishedAt];
      return Math.min(...since.map(age)) > START_TIMEOUT_MS
        ? `does not start from the image ${image}`
        : undefined;
    }
    const unreadySince = pod.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    return publishesNothing && Math.min(uptime, age(unreadySince)) > START_TIMEOUT_MS
      ? 'runs, but publishes nothing on its server'
      : undefined;
  };
  const failure = failureOf();
  return {
    container: container.name,
    image,
    isUp: !failure && isProven && server?.ready === true,
    isAway:
      failure !== undefined ||
      !running ||
      publishesNothing ||
      (replacement !== undefined && uptime < MIN_UPTIME_MS),
    failure,
    ...(failure !== undefined && running && uptime < STABLE_UPTIME_MS && { isRecovering: true }),
  };
}

/**
 * True if the container status describes the requested image rather than the replaced one. The runtime may
 * report an image under another name, so a new container ID also counts. A webhook may also have rewritten
 * both images to the same one.
 */
const isOfImage = (
  status: ContainerStatus | undefined,
  image: string | undefined,
  replacement: AgentReplacement | undefined,
): boolean =>
  !replacement ||
  status?.containerID !== replacement.previousContainer ||
  status?.image === image ||
  replacement.previousImage === image;

/**
 * Returns why the container cannot start, if it cannot. All image errors get the same text, because the
 * kubelet alternates between ErrImagePull and ImagePullBackOff.
 */
function cannotStart(status: ContainerStatus | undefined, image: string): string | undefined {
  const reason = status?.state?.waiting?.reason;
  if (!reason || STARTING_REASONS.has(reason) || reason === 'CrashLoopBackOff') return undefined;
  return reason.includes('Image') ? `cannot pull the image ${image}` : `cannot be started (${reason})`;
}

/**
 * Describes the agent's crash loop, or returns undefined if there is none. Neither the exit of a replaced
 * container nor a single exit after a long run counts.
 */
function crashOf(
  status: ContainerStatus | undefined,
  replacement: AgentReplacement | undefined,
): string | undefined {
  const end = status?.state?.terminated ?? status?.lastState?.terminated;
  if (!end || (replacement && end.containerID === replacement.previousContainer)) return undefined;
  // Ignore any container that started before the replacement. During a crash loop, the recorded container ID
  // may have been one restart out of date.
  if (millisOf(end.startedAt) < millisOf(replacement?.at)) return undefined;
  const isLoop =
    status?.state?.waiting?.reason === 'CrashLoopBackOff' ||
    millisOf(end.finishedAt) - millisOf(end.startedAt) < STABLE_UPTIME_MS;
  return isLoop ? `crashes with exit code ${end.exitCode}${end.reason ? ` (${end.reason})` : ''}` : undefined;
}

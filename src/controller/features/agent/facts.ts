/** How the agent of one member is, by its container's status and by what it publishes on its server. */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../../api/agent-container.ts';
import { agentImageOn, agentStatusOf, type Replacement, replacementOn } from '../../../api/agent-image.ts';
import { SERVER_CONTAINER } from '../../../api/names.ts';
import { millisOf } from '../../../api/timestamp.ts';
import type { MemberAnswer } from '../../../mysql/members.ts';
import { STARTING } from '../../facts/pod-trouble.ts';

export interface MemberAgent {
  readonly container: string;
  /** The one that the operator has asked for. */
  readonly image: string;
  /** It has run that image for a while, publishes, and keeps the readiness probe fed. */
  readonly isUp: boolean;
  /** It does not run, fails, or has only just been replaced: its silence says nothing, and its pod may be unready. */
  readonly isAway: boolean;
  /** Why it will not come up by itself. Follows "the agent of db-1". It holds nothing that changes with each attempt. */
  readonly failure: string | undefined;
  /** It has crashed and runs again. No event tells when it has run for long enough. */
  readonly isRecovering?: true;
}

/** Milliseconds that an agent must have run to be up. Most that crash do so in their first ticks. */
const MIN_UPTIME = 10_000;
/** Milliseconds. A shorter run that ends is part of a crash loop, and only a longer one ends the loop. */
const STABLE_UPTIME = 60_000;
/** Milliseconds after a replacement in which the pod's status may still be about the previous image. */
const KUBELET_LAG = 5_000;
/** Milliseconds for pulling the image, and again for the first published value. */
const START_TIMEOUT = 120_000;

export const hasPublished = (answer: MemberAnswer | undefined): boolean =>
  Object.keys(answer?.agent ?? {}).length > 0;

/**
 * Undefined: the pod is of a release whose agent runs in the server's container. `anyPublishes`: false if no member shows a published value, as
 * when performance_schema is off.
 */
export function agentOf(
  pod: Pod,
  answer: MemberAnswer | undefined,
  now: Date,
  anyPublishes = true,
): MemberAgent | undefined {
  const container = agentContainerOf(pod.spec);
  const image = agentImageOn(pod);
  if (!container || image === undefined) return undefined;
  const age = (time: string | undefined): number => now.getTime() - millisOf(time);
  const replacement = replacementOn(pod);
  const status = agentStatusOf(pod);
  const server = pod.status?.containerStatuses?.find(({ name }) => name === SERVER_CONTAINER);
  const running = isOfImage(status, container.image, replacement) ? status?.state?.running : undefined;
  const uptime = running ? age(running.startedAt) : 0;
  const publishes = hasPublished(answer);
  // by then the probe, which runs every 30 s, has judged this agent and not the one before it
  const isProven = publishes ? uptime >= MIN_UPTIME : !anyPublishes && uptime >= STABLE_UPTIME;
  const isMute = answer?.state === 'ONLINE' && !publishes && !server?.ready;

  const failureOf = (): string | undefined => {
    // an agent ends with its pod, and is not missed before there is a server
    if (pod.metadata?.deletionTimestamp || !server?.state?.running) return undefined;
    if (age(replacement?.at) < KUBELET_LAG) return undefined;
    const cause =
      cannotStart(status, image) ?? (uptime < STABLE_UPTIME ? crashOf(status, replacement) : undefined);
    if (cause) return cause;
    if (!running) {
      const since = [replacement?.at, server.state.running.startedAt, status?.state?.terminated?.finishedAt];
      return Math.min(...since.map(age)) > START_TIMEOUT
        ? `does not start from the image ${image}`
        : undefined;
    }
    const unreadySince = pod.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime;
    return isMute && Math.min(uptime, age(unreadySince)) > START_TIMEOUT
      ? 'runs, but publishes nothing on its server'
      : undefined;
  };
  const failure = failureOf();
  return {
    container: container.name,
    image,
    isUp: !failure && isProven && server?.ready === true,
    isAway: failure !== undefined || !running || isMute || (replacement !== undefined && uptime < MIN_UPTIME),
    failure,
    ...(failure !== undefined && running && uptime < STABLE_UPTIME && { isRecovering: true }),
  };
}

/** The runtime may report an image under another name, so a new container counts too. A webhook may have mapped both images to one. */
const isOfImage = (
  status: ContainerStatus | undefined,
  image: string | undefined,
  replacement: Replacement | undefined,
): boolean =>
  !replacement ||
  status?.containerID !== replacement.previousContainer ||
  status?.image === image ||
  replacement.previousImage === image;

/** The kubelet alternates between ErrImagePull and ImagePullBackOff. */
function cannotStart(status: ContainerStatus | undefined, image: string): string | undefined {
  const reason = status?.state?.waiting?.reason;
  if (!reason || STARTING.has(reason) || reason === 'CrashLoopBackOff') return undefined;
  return reason.includes('Image') ? `cannot pull the image ${image}` : `cannot be started (${reason})`;
}

/** The end of the container that was replaced is no crash, nor is a single end after a long run. */
function crashOf(
  status: ContainerStatus | undefined,
  replacement: Replacement | undefined,
): string | undefined {
  const end = status?.state?.terminated ?? status?.lastState?.terminated;
  if (!end || (replacement && end.containerID === replacement.previousContainer)) return undefined;
  // in a crash loop, the pod's status may have been a container behind
  if (millisOf(end.startedAt) < millisOf(replacement?.at)) return undefined;
  const isLoop =
    status?.state?.waiting?.reason === 'CrashLoopBackOff' ||
    millisOf(end.finishedAt) - millisOf(end.startedAt) < STABLE_UPTIME;
  return isLoop ? `crashes with exit code ${end.exitCode}${end.reason ? ` (${end.reason})` : ''}` : undefined;
}

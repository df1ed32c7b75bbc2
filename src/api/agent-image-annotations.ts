/**
 * Reads from a pod's annotations which image the operator requested for its agent. The image in the pod's
 * spec may differ, because admission webhooks rewrite images.
 */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from './find-agent-container.ts';
import { ANNOTATION } from './object-names-labels-and-ports.ts';

/**
 * The record of an in-place change of the agent's image. It is written as a pod annotation, in the same
 * request that changes the image.
 */
export interface AgentReplacement {
  /** The new image as the operator requested it, before any webhook rewrote it. */
  readonly image: string;
  readonly at: string;
  /** The agent's image in the pod's spec before the replacement. */
  readonly previousImage: string;
  /** The ID of the container being replaced. Absent if no agent container had started. */
  readonly previousContainer?: string | undefined;
}

export function agentStatusOf({ spec, status }: Pod): ContainerStatus | undefined {
  const agent = agentContainerOf(spec);
  return status?.containerStatuses?.find(({ name }) => name === agent?.name);
}

/**
 * Returns the record of the last in-place replacement of the pod's agent. Returns undefined if there was
 * none, or if the image was reverted manually.
 */
export function agentReplacementOn(pod: Pod): AgentReplacement | undefined {
  const replacement = parse(pod.metadata?.annotations?.[ANNOTATION.agentReplaced]);
  const isUndone =
    replacement?.previousImage === agentContainerOf(pod.spec)?.image &&
    replacement?.previousContainer !== agentStatusOf(pod)?.containerID;
  return isUndone ? undefined : replacement;
}

/**
 * Returns the image that the operator requested for the agent, or undefined if the pod has no agent
 * container.
 */
export function agentImageOn(pod: Pod): string | undefined {
  const inSpec = agentContainerOf(pod.spec)?.image;
  const { annotations = {} } = pod.metadata ?? {};
  const requested =
    ANNOTATION.agentReplaced in annotations
      ? agentReplacementOn(pod)?.image
      : annotations[ANNOTATION.agentImage];
  return inSpec && (requested ?? inSpec);
}

function parse(text: string | undefined): AgentReplacement | undefined {
  if (text === undefined) return undefined;
  try {
    const replacement: AgentReplacement = JSON.parse(text);
    return typeof replacement.image === 'string' ? replacement : undefined;
  } catch {
    return undefined;
  }
}

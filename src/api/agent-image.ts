/** Which image the operator has given a pod's agent. The pod's spec alone does not tell, because admission webhooks rewrite images. */
import type { ContainerStatus, Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from './agent-container.ts';
import { ANNOTATION } from './names.ts';

/** Written on the pod in the same request as the image. */
export interface Replacement {
  /** As the operator asked for it. */
  readonly image: string;
  readonly at: string;
  /** The image that the pod's spec had before. */
  readonly previousImage: string;
  /** The container that was to be replaced. Absent: none had started. */
  readonly previousContainer?: string | undefined;
}

export function agentStatusOf({ spec, status }: Pod): ContainerStatus | undefined {
  const agent = agentContainerOf(spec);
  return status?.containerStatuses?.find(({ name }) => name === agent?.name);
}

/** Undefined: there was none, or somebody has undone it by hand. */
export function replacementOn(pod: Pod): Replacement | undefined {
  const replacement = parse(pod.metadata?.annotations?.[ANNOTATION.agentReplaced]);
  const isUndone =
    replacement?.previousImage === agentContainerOf(pod.spec)?.image &&
    replacement?.previousContainer !== agentStatusOf(pod)?.containerID;
  return isUndone ? undefined : replacement;
}

/** Undefined for a pod without an agent container. */
export function agentImageOn(pod: Pod): string | undefined {
  const inSpec = agentContainerOf(pod.spec)?.image;
  const { annotations = {} } = pod.metadata ?? {};
  const asked =
    ANNOTATION.agentReplaced in annotations ? replacementOn(pod)?.image : annotations[ANNOTATION.agentImage];
  return inSpec && (asked ?? inSpec);
}

function parse(text: string | undefined): Replacement | undefined {
  if (text === undefined) return undefined;
  try {
    const replacement: Replacement = JSON.parse(text);
    return typeof replacement.image === 'string' ? replacement : undefined;
  } catch {
    return undefined;
  }
}

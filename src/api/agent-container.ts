/** Which container of a member's pod is the agent. */
import type { Container, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import { AGENT_CONTAINER, AGENT_TOKEN_VOLUME } from './names.ts';

/**
 * Undefined for a pod of a release whose agent ran beside mysqld. The name alone does not tell: a user's container may have it, and the agent's
 * then ends in a number.
 */
export const agentContainerOf = (pod: PodSpec | undefined): Container | undefined =>
  pod?.containers.find(
    ({ name, volumeMounts }) =>
      name.startsWith(AGENT_CONTAINER) && volumeMounts?.some((mount) => mount.name === AGENT_TOKEN_VOLUME),
  );

/** Finds the agent's container in a member's pod. */
import type { Container, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import { AGENT_CONTAINER, AGENT_TOKEN_VOLUME } from './object-names-labels-and-ports.ts';

/**
 * Returns the agent's container. The name alone does not identify it: if a user's container has the same
 * name, the agent's name gets a numeric suffix.
 *
 * Legacy (pods of 3b61ee4): Pods of that release have no separate agent container, so the search for it
 * returns undefined.
 */
export const agentContainerOf = (pod: PodSpec | undefined): Container | undefined =>
  pod?.containers.find(
    ({ name, volumeMounts }) =>
      name.startsWith(AGENT_CONTAINER) && volumeMounts?.some((mount) => mount.name === AGENT_TOKEN_VOLUME),
  );

/**
 * Adds the user's containers, environment variables, volumes and mounts from spec.podTemplate to a member's
 * pod.
 */
import type { Container, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { SERVER_CONTAINER } from '../../api/object-names-labels-and-ports.ts';
import { unprivileged } from './pod-security.ts';

export function mergeUserPodTemplate(own: PodSpec, { podTemplate: user = {} }: MysqlSpec): PodSpec {
  const { containers = [], initContainers = [], env = [], volumes = [], volumeMounts = [] } = user;
  const extended = (container: Container): Container =>
    container.name === SERVER_CONTAINER
      ? {
          ...container,
          env: [...(container.env ?? []), ...env],
          volumeMounts: [...(container.volumeMounts ?? []), ...volumeMounts],
        }
      : container;
  // The user's init containers run first, because one may set the volume's ownership, which the operator's
  // init container checks.
  const inits = [...initContainers.map(admissible), ...(own.initContainers ?? [])];
  return {
    ...own,
    ...(inits.length > 0 && { initContainers: inits }),
    containers: [...own.containers.map(extended), ...containers.map(admissible)],
    volumes: [...(own.volumes ?? []), ...volumes],
  };
}

const admissible = (container: Container): Container => ({ securityContext: unprivileged, ...container });

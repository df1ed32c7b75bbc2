/** The containers, variables, volumes and mounts of spec.podTemplate. */
import type { Container, PodSpec } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../api/mysql.ts';
import { SERVER_CONTAINER } from '../../api/names.ts';
import { unprivileged } from './pod-security.ts';

export function withAdditions(own: PodSpec, { podTemplate: user = {} }: MysqlSpec): PodSpec {
  const { containers = [], initContainers = [], env = [], volumes = [], volumeMounts = [] } = user;
  const extended = (container: Container): Container =>
    container.name === SERVER_CONTAINER
      ? {
          ...container,
          env: [...(container.env ?? []), ...env],
          volumeMounts: [...(container.volumeMounts ?? []), ...volumeMounts],
        }
      : container;
  // the user's come first: one of them may give the volume its owner, which ours checks
  const inits = [...initContainers.map(admissible), ...(own.initContainers ?? [])];
  return {
    ...own,
    ...(inits.length > 0 && { initContainers: inits }),
    containers: [...own.containers.map(extended), ...containers.map(admissible)],
    volumes: [...(own.volumes ?? []), ...volumes],
  };
}

const admissible = (container: Container): Container => ({ securityContext: unprivileged, ...container });

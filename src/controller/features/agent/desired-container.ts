/**
 * Builds the container of the member agent (src/agent). Only the image can be changed in a running pod, so
 * all other fields must also suit future versions of the agent.
 */
import type { Container } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { AGENT_CONTAINER, AGENT_TOKEN_VOLUME } from '../../../api/object-names-labels-and-ports.ts';
import { restricted } from '../../desired/pod-security.ts';
import { memberResources } from '../../desired/split-member-resources.ts';

/** Node.js flags that save memory at the cost of speed, because the agent is mostly idle. */
export const AGENT_NODE_FLAGS: readonly string[] = [
  '--jitless',
  '--max-semi-space-size=1',
  '--max-old-space-size=48',
  '--v8-pool-size=1',
];

/**
 * Builds the agent's container. It gets the environment variables and mounts of the mysqld container, without
 * those that the user has added.
 */
export function agentContainer(
  spec: MysqlSpec,
  image: string,
  { env = [], volumeMounts = [] }: Container,
): Container {
  const resources = memberResources(spec).agent;
  return {
    name: freeName(spec),
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['node', ...AGENT_NODE_FLAGS, '/app/agent.cjs'],
    env,
    ...(resources && { resources }),
    securityContext: restricted,
    // The log's last lines then appear in the pod's status and show why the agent crashed.
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      ...volumeMounts,
      { name: AGENT_TOKEN_VOLUME, mountPath: '/etc/mysql-agent', readOnly: true },
    ],
  };
}

/**
 * Returns the name for the agent's container, with a numeric suffix if a user's container has the default
 * name.
 */
function freeName({ podTemplate: { containers = [], initContainers = [] } = {} }: MysqlSpec): string {
  const taken = new Set([...containers, ...initContainers].map(({ name }) => name));
  let name = AGENT_CONTAINER;
  for (let number = 2; taken.has(name); number += 1) name = `${AGENT_CONTAINER}-${number}`;
  return name;
}

/** The container of the member agent (src/agent). Of a running pod only its image can change, so all else must suit every later agent. */
import type { Container } from 'kubernetes-types/core/v1.d.ts';
import type { MysqlSpec } from '../../../api/mysql.ts';
import { AGENT_CONTAINER, AGENT_TOKEN_VOLUME } from '../../../api/names.ts';
import { memberResources } from '../../desired/member-resources.ts';
import { restricted } from '../../desired/pod-security.ts';

/** It is mostly idle, so memory counts and speed does not. */
export const AGENT_NODE_FLAGS: readonly string[] = [
  '--jitless',
  '--max-semi-space-size=1',
  '--max-old-space-size=48',
  '--v8-pool-size=1',
];

/** It has the server's variables and mounts, without the user's additions. */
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
    // the status of the Mysql can then tell why it crashes
    terminationMessagePolicy: 'FallbackToLogsOnError',
    volumeMounts: [
      ...volumeMounts,
      { name: AGENT_TOKEN_VOLUME, mountPath: '/etc/mysql-agent', readOnly: true },
    ],
  };
}

/** A user's container keeps its name. */
function freeName({ podTemplate: { containers = [], initContainers = [] } = {} }: MysqlSpec): string {
  const taken = new Set([...containers, ...initContainers].map(({ name }) => name));
  let name = AGENT_CONTAINER;
  for (let number = 2; taken.has(name); number += 1) name = `${AGENT_CONTAINER}-${number}`;
  return name;
}

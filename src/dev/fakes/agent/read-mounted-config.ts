/**
 * Reads the contents of the agent's mounted volumes from the fake API server. Unlike with a real kubelet,
 * changes arrive without delay.
 */
import { agentName, configMapName, LABEL } from '../../../api/object-names-labels-and-ports.ts';
import { type Api, at, textAt } from '../kubernetes/index.ts';
import type { Server } from '../mysql/index.ts';
import type { Mounts } from './ports/agent-pod-interface.ts';

export function mountsOf(api: Api, { namespace, cluster, pod }: Server): Mounts {
  const find = (kind: string, name: string) => api.find(api.kindOf('v1', kind), namespace, name);
  return {
    config: (at(find('ConfigMap', configMapName(cluster)), 'data') ?? {}) as Mounts['config'],
    role: textAt(find('Pod', pod), 'metadata', 'labels', LABEL.role) ?? '',
    // The fake cluster issues no ServiceAccount tokens. The Secret's UID serves as one, because it also
    // changes when the Secret is recreated.
    token: textAt(find('Secret', agentName(cluster)), 'metadata', 'uid') ?? '',
  };
}

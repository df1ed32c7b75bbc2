/** What the kubelet mounts into the agent's container. A change is there at once. */
import { agentName, configMapName, LABEL } from '../../../api/names.ts';
import { type Api, at, textAt } from '../kubernetes/index.ts';
import type { Server } from '../mysql/index.ts';
import type { Mounts } from './ports/pod.ts';

export function mountsOf(api: Api, { namespace, cluster, pod }: Server): Mounts {
  const find = (kind: string, name: string) => api.find(api.kindOf('v1', kind), namespace, name);
  return {
    config: (at(find('ConfigMap', configMapName(cluster)), 'data') ?? {}) as Mounts['config'],
    role: textAt(find('Pod', pod), 'metadata', 'labels', LABEL.role) ?? '',
    // nothing fills in a token here, but each Secret would get another
    token: textAt(find('Secret', agentName(cluster)), 'metadata', 'uid') ?? '',
  };
}

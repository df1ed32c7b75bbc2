/**
 * The embedded cluster's runtime for member pods. It starts a simulated MySQL server and its agent in each of
 * them, and ignores other pods.
 */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentContainerOf } from '../../api/find-agent-container.ts';
import { LABEL, nodesServiceName, podHost } from '../../api/object-names-labels-and-ports.ts';
import type { SimulatedAgentManager } from './agent/index.ts';
import {
  type JsonObject,
  nameOf,
  namespaceOf,
  objectsAt,
  type RunningContainers,
  type Runtime,
  textAt,
  uidOf,
} from './kubernetes/index.ts';
import type { GroupModel } from './mysql/index.ts';

export class MemberPodRuntime implements Runtime {
  readonly #model: GroupModel;
  readonly #agents: SimulatedAgentManager;

  constructor(model: GroupModel, agents: SimulatedAgentManager) {
    this.#model = model;
    this.#agents = agents;
  }

  start(pod: JsonObject, address: string, volumes: readonly string[]): RunningContainers | undefined {
    const namespace = namespaceOf(pod);
    const name = nameOf(pod);
    const cluster = textAt(pod, 'metadata', 'labels', LABEL.cluster);
    if (!cluster || textAt(pod, 'spec', 'subdomain') !== nodesServiceName(cluster)) return undefined;
    const model = this.#model;
    const server = model.start({
      namespace,
      cluster,
      pod: name,
      host: podHost({ namespace, name: cluster }, name),
      address,
      image: textAt(objectsAt(pod, 'spec', 'containers')[0], 'image') ?? '',
      volume: volumes[0] || uidOf(pod),
    });
    const hasStopHook = (pod as Pod).spec?.containers[0]?.lifecycle?.preStop !== undefined;
    const agent = this.#agents.start(server);
    const agentName = agentContainerOf((pod as Pod).spec)?.name;
    return {
      get ready() {
        return agent.isRunning && server.isResponsive && server.state === 'ONLINE';
      },
      failure: server.failure,
      runSidecar: (container, image) => (container === agentName ? agent.run(image) : undefined),
      stop: () => {
        if (hasStopHook && !agent.stop()) return false;
        this.#agents.end(server);
        model.stop(server);
        return true;
      },
      vanish: () => {
        this.#agents.end(server);
        model.vanish(server);
      },
    };
  }

  removeVolume(uid: string): void {
    this.#model.removeVolume(uid);
  }

  onChange(changed: (namespace: string, pod: string) => void): void {
    this.#model.onChange(({ namespace, pod }) => changed(namespace, pod));
    this.#agents.changed = ({ namespace, pod }) => changed(namespace, pod);
  }
}

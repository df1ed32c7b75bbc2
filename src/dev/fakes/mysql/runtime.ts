/** The runtime of the embedded cluster: it starts a modelled server in each pod of a Mysql, and nothing in other pods. */
import { AGENT_CONTAINER, LABEL, nodesServiceName, podHost } from '../../../api/names.ts';
import {
  type JsonObject,
  nameOf,
  namespaceOf,
  objectsAt,
  type Running,
  type Runtime,
  textAt,
  uidOf,
} from '../kubernetes/index.ts';
import type { GroupModel } from './model.ts';

export class ModelledServers implements Runtime {
  readonly #model: GroupModel;

  constructor(model: GroupModel) {
    this.#model = model;
  }

  start(pod: JsonObject, address: string, volumes: readonly string[]): Running | undefined {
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
    return {
      get ready() {
        return server.hasAgent && server.answers && server.state === 'ONLINE';
      },
      failure: server.failure,
      runSidecar: (container, image) => {
        if (container.startsWith(AGENT_CONTAINER)) server.hasAgent = image !== undefined;
        return undefined;
      },
      stop: () => {
        model.stop(server);
        return true;
      },
      vanish: () => model.vanish(server),
    };
  }

  removeVolume(uid: string): void {
    this.#model.removeVolume(uid);
  }

  onChange(changed: (namespace: string, pod: string) => void): void {
    this.#model.onChange(({ namespace, pod }) => changed(namespace, pod));
  }
}

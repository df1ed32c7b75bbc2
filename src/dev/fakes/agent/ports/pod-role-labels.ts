/**
 * Connects the agent's routing task, which sets the role labels of pods, to a simulated group and the fake
 * API server.
 */

import { ApiError, type RoutingApi } from '../../../../agent/tasks/patch-role-labels.ts';
import type { RoleLabelsPort } from '../../../../agent/tasks/relabel-pods-on-election.ts';
import { API_VERSION, agentName, KIND } from '../../../../api/object-names-labels-and-ports.ts';
import { at, type JsonObject, objectsAt, StatusError, textAt, textsAt } from '../../kubernetes/index.ts';
import type { AgentPod } from './agent-pod-interface.ts';
import { connected, respondsLocally } from './member-status-session.ts';

/** The timeout of a simulated agent's request to the API server. It equals the real agent's. */
const REQUEST_TIMEOUT_MS = 5_000;

/**
 * Returns the interface through which the agent reads its group's membership and sets the pods' role labels.
 * `instrument` wraps the Kubernetes client, so that a test can observe the calls.
 */
export function routingPort(pod: AgentPod, instrument: (api: RoutingApi) => RoutingApi): RoleLabelsPort {
  const { server } = pod;
  const api = instrument(apiOf(pod));
  const group = () => connected(pod).view?.id.split(':')[0];
  return {
    cluster: server.cluster,
    pod: server.pod,
    isEnabled: () => pod.config('member-routing') !== '',
    token: () => pod.mounts.token,
    group: async () => group(),
    async provenView() {
      if (!respondsLocally(server) || !server.hasMajority) return undefined;
      const online = server
        .peersAt(pod.model.now, pod.model.times.unreachable)
        .filter(({ state, host }) => state === 'ONLINE' && host !== server.host);
      const others = online.map(({ host }) => host.split('.')[0] ?? '');
      return { group: group() ?? '', isPrimary: server.believesWritable, others };
    },
    withApi: (_signal, work) => work(api).finally(() => pod.acted()),
  };
}

function apiOf(pod: AgentPod): RoutingApi {
  const { api, model } = pod;
  const { namespace, cluster } = pod.server;
  const pods = api.kindOf('v1', 'Pod');
  const roles = api.kindOf('rbac.authorization.k8s.io/v1', 'Role');
  const noResponse = () => new ApiError('no answer', undefined);

  /**
   * Simulates a request that reaches the API server after `delay` milliseconds. The request takes effect even
   * if it has timed out or the agent has been killed by then.
   */
  const request = <Value>(serve: () => Value, delay = 0) =>
    new Promise<Value>((resolve, reject) => {
      const arrive = (): void => {
        try {
          resolve(serve());
        } catch (error) {
          reject(error instanceof StatusError ? new ApiError(error.message, error.code) : error);
        }
      };
      if (pod.server.partitioned) return reject(noResponse());
      if (delay === 0) return arrive();
      model.after(delay, arrive);
      if (delay > REQUEST_TIMEOUT_MS) model.after(REQUEST_TIMEOUT_MS, () => reject(noResponse()));
    });

  /**
   * Returns `name` if the agent's Role covers that object, and throws a 403 otherwise. The check is here
   * because the fake API server has no RBAC.
   */
  function allowed(resource: string, name: string): string {
    const rules = objectsAt(api.find(roles, namespace, agentName(cluster)), 'rules');
    const covers = (rule: JsonObject) =>
      textsAt(rule, 'resources').includes(resource) && textsAt(rule, 'resourceNames').includes(name);
    if (!rules.some(covers)) throw new ApiError(`${resource} "${name}" is forbidden`, 403);
    return name;
  }

  return {
    isPaused: () =>
      request(() => {
        const mysql = api.get(api.kindOf(API_VERSION, KIND), namespace, allowed('mysqls', cluster));
        return at(mysql, 'spec', 'paused') === true;
      }, pod.requestDelay()),
    getPod: (name) =>
      request(() => {
        const { metadata } = api.get(pods, namespace, allowed('pods', name));
        const labels = (at(metadata, 'labels') ?? {}) as Readonly<Record<string, string>>;
        return { name, resourceVersion: textAt(metadata, 'resourceVersion') ?? '', labels };
      }),
    patchPod: (name, metadata, dryRun) =>
      request(
        () => {
          const patch = { metadata: { ...metadata } };
          api.patch(pods, namespace, allowed('pods', name), 'merge', patch, {
            manager: 'mysql-agent',
            dryRun,
          });
          if (!dryRun) pod.acted();
        },
        dryRun ? 0 : pod.requestDelay(),
      ),
  };
}

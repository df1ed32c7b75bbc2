/**
 * The fake Deployment controller. It creates each Deployment's pods, and deletes outdated ones once their
 * replacements are ready, or first with the strategy Recreate. There are no ReplicaSets, so a Deployment owns
 * its pods directly.
 */
import { hash } from 'node:crypto';
import type { Api } from '../api/api-verbs.ts';
import { at, type JsonObject, same } from '../api/json-helpers.ts';
import { isReady, isTerminating, nameOf, uidOf } from '../api/object-accessors.ts';
import { controllerOf, fromTemplate } from './owner-references.ts';
import { revisionOf } from './statefulset-pods-and-claims.ts';
import { WorkQueue } from './work-queue.ts';

const MANAGER = { manager: 'kube-controller-manager' };

/** True if the Deployment has the strategy Recreate, and a pod of another revision than `prefix`. */
const mustRemoveFirst = (deployment: JsonObject, pods: readonly JsonObject[], prefix: string): boolean =>
  at(deployment, 'spec', 'strategy', 'type') === 'Recreate' &&
  pods.some((pod) => !nameOf(pod).startsWith(prefix));

export class DeploymentController {
  readonly #api: Api;
  readonly #work = new WorkQueue((key) => this.#sync(key));

  constructor(api: Api) {
    this.#api = api;
    api.onChange(({ stored: { resource, namespace, name, object } }) => {
      if (resource === 'deployments.apps') this.#work.add(`${namespace}/${name}`);
      const owner = resource === 'pods.' ? controllerOf(object) : undefined;
      if (owner?.kind === 'Deployment') this.#work.add(`${namespace}/${String(owner.name)}`);
    });
  }

  /** Syncs the Deployments that have changed. Returns true if there were any. */
  step(): boolean {
    return this.#work.drain();
  }

  #sync(key: string): void {
    const api = this.#api;
    const [namespace = '', name = ''] = key.split('/');
    const kind = api.kindOf('apps/v1', 'Deployment');
    const podKind = api.kindOf('v1', 'Pod');
    const deployment = api.find(kind, namespace, name);
    if (!deployment || isTerminating(deployment)) return;
    const owned = api.store
      .ownedBy(uidOf(deployment))
      .flatMap(({ resource, object }) => (resource === 'pods.' ? [object] : []));
    const pods = owned.filter((pod) => !isTerminating(pod));
    const prefix = `${revisionOf(deployment)}-`;
    const replicas = Number(at(deployment, 'spec', 'replicas') ?? 1);
    const current = pods.filter((pod) => nameOf(pod).startsWith(prefix)).slice(0, replicas);
    const awaitsOldPods = mustRemoveFirst(deployment, owned, prefix);
    if (current.length < replicas && !awaitsOldPods) {
      const names = Array.from(
        { length: owned.length + 1 },
        (_, turn) => prefix + hash('sha256', `${turn}`).slice(0, 5),
      );
      const free = names.find((one) => !api.find(podKind, namespace, one));
      if (free)
        api.create(
          podKind,
          namespace,
          fromTemplate(at(deployment, 'spec', 'template'), deployment, { name: free }),
          MANAGER,
        );
    } else if (awaitsOldPods || current.every(isReady)) {
      for (const pod of pods.filter((one) => !current.includes(one)))
        api.delete(podKind, namespace, nameOf(pod));
    }
    const status: JsonObject = {
      observedGeneration: at(deployment, 'metadata', 'generation') ?? 1,
      replicas: pods.length,
      readyReplicas: pods.filter(isReady).length,
    };
    if (!same(deployment.status, status))
      api.update(kind, namespace, name, { ...deployment, status }, { ...MANAGER, subresource: 'status' });
  }
}

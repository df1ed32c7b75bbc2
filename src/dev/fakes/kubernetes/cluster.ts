/**
 * A Kubernetes cluster in one process: API server, controllers for StatefulSets, Deployments, Jobs and
 * CronJobs, garbage collector and one node. It runs in real time (`run`), or tests move it step by step
 * (`settle`).
 */

import { Api, type ApiOptions } from './api/api-verbs.ts';
import { type JsonObject, textAt } from './api/json-helpers.ts';
import { ownerUids } from './api/store.ts';
import type { Runtime } from './controllers/container-runtime-interface.ts';
import { CronJobController } from './controllers/cron-job.ts';
import { DeploymentController } from './controllers/deployment.ts';
import { JobController } from './controllers/job.ts';
import { Kubelet } from './controllers/kubelet.ts';
import { StatefulSetController } from './controllers/statefulset.ts';
import { earliest } from './controllers/work-queue.ts';
import { parseManifest } from './parse-manifest.ts';

export interface KubernetesOptions extends ApiOptions {
  /** Runs the pods. Without a runtime, a pod is ready as soon as it is on its node. */
  readonly runtime?: Runtime;
  /**
   * Gives pods loopback addresses. Set this if anything opens real connections to pods, because the default
   * 10.x addresses may belong to other hosts.
   */
  readonly hasLoopbackPods?: boolean;
}

/**
 * The interval at which the controllers run in real time even without a change, so that they notice schedules
 * and deadlines.
 */
const TICK_MS = 50;

export class KubernetesCluster {
  readonly api: Api;
  readonly #sets: StatefulSetController;
  readonly #deployments: DeploymentController;
  readonly #jobs: JobController;
  readonly #cronJobs: CronJobController;
  readonly #kubelet: Kubelet;
  /**
   * True if the garbage collector needs to run: after a deletion, or after the creation of an object whose
   * owner may be gone.
   */
  #garbage = true;

  constructor(options: KubernetesOptions = {}) {
    const { clock = () => new Date(), runtime } = options;
    this.api = new Api({ ...options, clock });
    for (const name of ['default', 'kube-system']) this.#ensureNamespace(name);
    this.#sets = new StatefulSetController(this.api, clock);
    this.#deployments = new DeploymentController(this.api);
    this.#jobs = new JobController(this.api, clock);
    this.#cronJobs = new CronJobController(this.api, clock);
    this.#kubelet = new Kubelet(this.api, clock, runtime, options.hasLoopbackPods);
    this.api.onChange(({ type, stored }) => {
      if (type === 'DELETED' || (type === 'ADDED' && ownerUids(stored.object).length > 0))
        this.#garbage = true;
    });
  }

  /** The time of the next CronJob start or Job deadline, retry or expiry, in milliseconds since the epoch. */
  get nextDue(): number | undefined {
    return earliest(this.#jobs.nextDue, this.#cronJobs.nextDue);
  }

  /**
   * Runs the controllers and the garbage collector until they have nothing left to do at the current time.
   */
  settle(): void {
    for (let busy = true; busy;) {
      const steps = [this.#sets, this.#deployments, this.#cronJobs, this.#jobs, this.#kubelet].map((one) =>
        one.step(),
      );
      busy = steps.includes(true) || this.#collectGarbage();
    }
  }

  /** Runs the controllers in real time until the returned function is called. */
  run(): () => void {
    let soon: NodeJS.Immediate | undefined;
    const settle = () => {
      soon = undefined;
      this.settle();
    };
    const stopListening = this.api.onChange(() => {
      soon ??= setImmediate(settle);
    });
    const timer = setInterval(settle, TICK_MS);
    return () => {
      stopListening();
      clearInterval(timer);
      clearImmediate(soon);
    };
  }

  /**
   * Applies every object of a YAML text, as `kubectl apply --server-side` does; returns them. Throws
   * StatusError.
   */
  applyYaml(text: string, namespace = 'default'): JsonObject[] {
    return this.applyAll(parseManifest(text), namespace);
  }

  /** Applies parsed objects as `kubectl apply --server-side` does, and returns the stored results. */
  applyAll(objects: readonly JsonObject[], namespace = 'default'): JsonObject[] {
    return objects.map((object) => {
      const kind = this.api.kindOf(textAt(object, 'apiVersion') ?? '', textAt(object, 'kind') ?? '');
      const name = textAt(object, 'metadata', 'name') ?? '';
      const within = textAt(object, 'metadata', 'namespace') ?? namespace;
      return this.api.patch(kind, within, name, 'apply', object, { manager: 'kubectl', force: true });
    });
  }

  #collectGarbage(): boolean {
    if (!this.#garbage) return false;
    this.#garbage = false;
    return this.api.collectGarbage() > 0;
  }

  #ensureNamespace(name: string): void {
    const kind = this.api.kindOf('v1', 'Namespace');
    if (!this.api.find(kind, '', name)) this.api.create(kind, '', { metadata: { name } });
  }
}

/**
 * The fake cluster's only node. It binds volume claims, assigns pod IP addresses, starts containers through
 * the runtime, writes pod statuses, and terminates deleted pods gracefully.
 */
import type { Api } from '../api/api-verbs.ts';
import { at, type JsonObject, same, textAt } from '../api/json-helpers.ts';
import type { Kind } from '../api/kinds.ts';
import { isTerminating, nameOf, namespaceOf, objectsAt, uidOf } from '../api/object-accessors.ts';
import type { ContainerExit, RunningContainers, Runtime } from './container-runtime-interface.ts';
import { claimNameOf, makeEphemeralClaims, mayMountClaim } from './ephemeral-claims.ts';
import { filesOf, missingConfigMap, mountFailure } from './mounted-files.ts';
import {
  hasEnded,
  lacksImage,
  type PodStartState,
  podStatus,
  runsToCompletion,
  usesDefaultScheduler,
} from './pod-status.ts';
import { recordEvent } from './record-event.ts';
import { environmentsOf } from './resolve-container-env.ts';
import { syncSidecars } from './sync-sidecars.ts';
import { WorkQueue } from './work-queue.ts';

const MANAGER = { manager: 'kubelet' };
const STATUS = { ...MANAGER, subresource: 'status' } as const;
/**
 * Matches the storage classes whose claims stay Pending, so that a user can cause that failure from a
 * manifest.
 */
const ABSENT_CLASS = /^(bad|missing)/;

/**
 * Returns the identifier of a claim's volume: `spec.volumeName` if it is set, and otherwise the claim's UID.
 */
const volumeOf = (claim: JsonObject): string => textAt(claim, 'spec', 'volumeName') ?? uidOf(claim);

export class Kubelet {
  readonly #api: Api;
  readonly #clock: () => Date;
  readonly #runtime: Runtime | undefined;
  /**
   * The started pods, by `namespace/name`. The value is undefined if the runtime has nothing to run for that
   * pod.
   */
  readonly #running = new Map<string, RunningContainers | undefined>();
  readonly #pod: Kind;
  readonly #claim: Kind;
  readonly #secret: Kind;
  readonly #configMap: Kind;
  readonly #pods = new WorkQueue((key) => this.#syncPod(key));
  readonly #claims = new WorkQueue((key) => this.#bind(key));
  readonly #firstOctet: number;
  #addresses: number;

  constructor(api: Api, clock: () => Date, runtime?: Runtime, hasLoopbackPods = false) {
    this.#firstOctet = hasLoopbackPods ? 127 : 10;
    this.#api = api;
    this.#clock = clock;
    this.#runtime = runtime;
    this.#pod = api.kindOf('v1', 'Pod');
    this.#claim = api.kindOf('v1', 'PersistentVolumeClaim');
    this.#secret = api.kindOf('v1', 'Secret');
    this.#configMap = api.kindOf('v1', 'ConfigMap');
    api.nodePresent = true;
    api.onChange(({ type, stored: { resource, namespace, name, object } }) => {
      if (resource === 'pods.') {
        const key = `${namespace}/${name}`;
        if (type === 'DELETED') this.#vanish(key);
        else this.#pods.add(key);
        if (type === 'MODIFIED' && !isTerminating(object)) this.#running.get(key)?.refresh?.();
      }
      if (resource === 'persistentvolumeclaims.') {
        if (type === 'DELETED') this.#runtime?.removeVolume(volumeOf(object));
        else this.#claims.add(`${namespace}/${name}`);
      }
      if (resource === 'secrets.' || (resource === 'configmaps.' && type === 'ADDED'))
        this.#addPodsOf(namespace);
      if (resource === 'secrets.' || resource === 'configmaps.') this.#refreshPodsOf(namespace);
    });
    runtime?.onChange((namespace, pod) => this.#pods.add(`${namespace}/${pod}`));
    const pods = api.list(this.#pod);
    for (const pod of pods) this.#pods.add(`${namespaceOf(pod)}/${nameOf(pod)}`);
    this.#addresses = Math.max(0, ...pods.map((pod) => numberOf(textAt(pod, 'status', 'podIP') ?? '')));
  }

  step(): boolean {
    const bound = this.#claims.drain();
    return this.#pods.drain() || bound;
  }

  #syncPod(key: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const pod = this.#api.find(this.#pod, namespace, name);
    if (!pod) return;
    if (isTerminating(pod)) {
      const ended = this.#running.get(key)?.stop() ?? true;
      if (!ended) return;
      this.#running.delete(key);
      this.#api.delete(this.#pod, namespace, name, { gracePeriodSeconds: 0 });
      return;
    }
    makeEphemeralClaims(this.#api, pod);
    if (!usesDefaultScheduler(pod) || hasEnded(pod)) return;
    const status = podStatus(pod, this.#tryStart(pod), this.#clock());
    if (!same(pod.status, status)) this.#api.update(this.#pod, namespace, name, { ...pod, status }, STATUS);
  }

  /**
   * Schedules and starts the pod if possible, and returns how far it got. A pod keeps an IP address that it
   * already has.
   */
  #tryStart(pod: JsonObject): PodStartState {
    const placed = textAt(pod, 'status', 'podIP');
    const hindrance = placed ? undefined : this.#unschedulableReasonOf(pod);
    if (hindrance) return { is: 'unschedulable', why: hindrance };
    const failure = placed ? undefined : this.#mountFailureOf(pod);
    if (failure) {
      const event = { component: 'kubelet', reason: 'FailedMount', message: failure };
      recordEvent(this.#api, pod, { ...MANAGER, ...event }, this.#clock());
      return { is: 'creating' };
    }
    const address = placed ?? this.#nextAddress();
    const running = lacksImage(pod) ? undefined : this.#runningOf(pod, address);
    if (typeof running === 'string') return { is: 'placed', address, ready: false, trouble: running };
    const ended = running ? running.ended : this.#immediateExits(pod);
    const sidecars = ended || lacksImage(pod) ? undefined : syncSidecars(pod, running, this.#clock());
    const ready = !lacksImage(pod) && (running?.ready ?? true);
    return { is: 'placed', address, ready, failure: running?.failure, ended, sidecars };
  }

  /**
   * Returns the pod's running containers, and starts them on the first call. Returns an error message if they
   * cannot start, or undefined if the runtime has nothing to run.
   */
  #runningOf(pod: JsonObject, address: string): RunningContainers | string | undefined {
    const key = `${namespaceOf(pod)}/${nameOf(pod)}`;
    if (this.#running.has(key)) return this.#running.get(key);
    const environments = environmentsOf(pod, address, (name) => this.#secretOf(pod, name));
    if (typeof environments === 'string') return environments;
    const claims = this.#claimsOf(pod).map(volumeOf);
    const files = () =>
      filesOf(this.#api.find(this.#pod, namespaceOf(pod), nameOf(pod)) ?? pod, (kind, name) =>
        this.#api.find(kind === 'Secret' ? this.#secret : this.#configMap, namespaceOf(pod), name),
      );
    const started = this.#runtime?.start(pod, address, claims, environments, files);
    this.#running.set(key, started);
    return started;
  }

  /**
   * Returns an immediate successful exit for each container of a run-to-completion pod that no runtime runs.
   * Returns undefined for a long-running pod.
   */
  #immediateExits(pod: JsonObject): ContainerExit[] | undefined {
    if (!runsToCompletion(pod)) return undefined;
    const containers = [...objectsAt(pod, 'spec', 'initContainers'), ...objectsAt(pod, 'spec', 'containers')];
    return containers.map(() => ({ exitCode: 0, message: '', at: this.#clock().getTime() }));
  }

  #unschedulableReasonOf(pod: JsonObject): string | undefined {
    if (objectsAt(pod, 'spec', 'schedulingGates').length > 0)
      return 'Scheduling is blocked due to non-empty scheduling gates';
    if (this.#claimsOf(pod).some((claim) => textAt(claim, 'status', 'phase') !== 'Bound'))
      return 'pod has unbound immediate PersistentVolumeClaims';
    const selector = at(pod, 'spec', 'nodeSelector') ?? {};
    return same(selector, {}) || same(selector, { 'kubernetes.io/os': 'linux' })
      ? undefined
      : "node(s) didn't match Pod's node affinity/selector";
  }

  #mountFailureOf(pod: JsonObject): string | undefined {
    return (
      mountFailure(pod, (name) => this.#secretOf(pod, name)) ??
      missingConfigMap(pod, (name) => this.#api.find(this.#configMap, namespaceOf(pod), name) !== undefined)
    );
  }

  #secretOf(pod: JsonObject, name: string): JsonObject | undefined {
    return this.#api.find(this.#secret, namespaceOf(pod), name);
  }

  /**
   * Returns the pod's volume claims. A missing or unusable claim is returned as an empty object, which counts
   * as unbound.
   */
  #claimsOf(pod: JsonObject): JsonObject[] {
    return objectsAt(pod, 'spec', 'volumes').flatMap((volume) => {
      const name = claimNameOf(pod, volume);
      const claim = name ? this.#api.find(this.#claim, namespaceOf(pod), name) : undefined;
      return name ? [claim && mayMountClaim(pod, volume, claim) ? claim : {}] : [];
    });
  }

  /**
   * Kills the containers of a pod that was removed without a graceful stop, as after a forced deletion or a
   * node failure.
   */
  #vanish(key: string): void {
    this.#running.get(key)?.vanish();
    this.#running.delete(key);
  }

  #bind(key: string): void {
    const [namespace = '', name = ''] = key.split('/');
    const claim = this.#api.find(this.#claim, namespace, name);
    if (!claim) return;
    const { accessModes = [], resources } = (claim.spec ?? {}) as JsonObject;
    const status: JsonObject = ABSENT_CLASS.test(textAt(claim, 'spec', 'storageClassName') ?? '')
      ? { phase: 'Pending' }
      : { phase: 'Bound', accessModes, capacity: at(resources, 'requests') ?? {} };
    if (same(claim.status, status)) return;
    this.#api.update(this.#claim, namespace, name, { ...claim, status }, STATUS);
    this.#addPodsOf(namespace);
  }

  /**
   * Queues all pods of a namespace for a sync, because a claim, Secret or ConfigMap that they wait for may
   * now exist.
   */
  #addPodsOf(namespace: string): void {
    for (const pod of this.#api.list(this.#pod, namespace)) this.#pods.add(`${namespace}/${nameOf(pod)}`);
  }

  #refreshPodsOf(namespace: string): void {
    for (const [key, running] of this.#running) if (key.startsWith(`${namespace}/`)) running?.refresh?.();
  }

  #nextAddress(): string {
    this.#addresses += 1;
    return `${this.#firstOctet}.${244 + (this.#addresses >> 16)}.${(this.#addresses >> 8) & 255}.${this.#addresses & 255}`;
  }
}

/**
 * Returns the sequence number in the last two octets of a pod's IP address, or 0 for an empty string. A
 * restarted kubelet continues to allocate addresses after the highest number.
 */
const numberOf = (address: string): number =>
  address
    .split('.')
    .slice(2)
    .reduce((number, part) => number * 256 + Number(part), 0);

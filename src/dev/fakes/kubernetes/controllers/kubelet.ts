/**
 * The only node. It binds claims, gives pods an address, lets the runtime start their containers, writes their status, and ends deleted
 * pods gracefully.
 */
import type { Api } from '../api/api.ts';
import { at, type JsonObject, same, textAt } from '../api/json.ts';
import type { Kind } from '../api/kinds.ts';
import { isLeaving, nameOf, namespaceOf, objectsAt, uidOf } from '../api/objects.ts';
import { environmentsOf } from './environment.ts';
import { claimNameOf, makeEphemeralClaims, mayUse } from './ephemeral-claims.ts';
import { filesOf, missingConfigMap, mountFailure } from './mounts.ts';
import { hasEnded, isOurs, isToEnd, lacksImage, type PodPlace, podStatus } from './pod-status.ts';
import { record } from './record.ts';
import type { Ended, Running, Runtime } from './runtime.ts';
import { syncSidecars } from './sidecars.ts';
import { Work } from './work.ts';

const MANAGER = { manager: 'kubelet' };
const STATUS = { ...MANAGER, subresource: 'status' } as const;
/** Storage classes with such a name do not exist, so that everybody can try what happens then. */
const ABSENT_CLASS = /^(bad|missing)/;

/** A new volume has the uid of its claim for a name. */
const volumeOf = (claim: JsonObject): string => textAt(claim, 'spec', 'volumeName') ?? uidOf(claim);

export class Kubelet {
  readonly #api: Api;
  readonly #clock: () => Date;
  readonly #runtime: Runtime | undefined;
  /** The pods that were started, by namespace and name. Undefined: the runtime has nothing to run for this one. */
  readonly #running = new Map<string, Running | undefined>();
  readonly #pod: Kind;
  readonly #claim: Kind;
  readonly #secret: Kind;
  readonly #configMap: Kind;
  readonly #pods = new Work((key) => this.#syncPod(key));
  readonly #claims = new Work((key) => this.#bind(key));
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
        if (type === 'MODIFIED' && !isLeaving(object)) this.#running.get(key)?.refresh?.();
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
    if (isLeaving(pod)) {
      const ended = this.#running.get(key)?.stop() ?? true;
      if (!ended) return;
      this.#running.delete(key);
      this.#api.delete(this.#pod, namespace, name, { gracePeriodSeconds: 0 });
      return;
    }
    makeEphemeralClaims(this.#api, pod);
    if (!isOurs(pod) || hasEnded(pod)) return;
    const status = podStatus(pod, this.#placeOf(pod), this.#clock());
    if (!same(pod.status, status)) this.#api.update(this.#pod, namespace, name, { ...pod, status }, STATUS);
  }

  /** Starts the pod if it can start. A pod that has an address keeps it. */
  #placeOf(pod: JsonObject): PodPlace {
    const placed = textAt(pod, 'status', 'podIP');
    const hindrance = placed ? undefined : this.#hindranceOf(pod);
    if (hindrance) return { is: 'unschedulable', why: hindrance };
    const failure = placed ? undefined : this.#mountFailureOf(pod);
    if (failure) {
      const remark = { component: 'kubelet', reason: 'FailedMount', message: failure };
      record(this.#api, pod, { ...MANAGER, ...remark }, this.#clock());
      return { is: 'creating' };
    }
    const address = placed ?? this.#nextAddress();
    const running = lacksImage(pod) ? undefined : this.#runningOf(pod, address);
    if (typeof running === 'string') return { is: 'placed', address, ready: false, trouble: running };
    const ended = running ? running.ended : this.#endOfNothing(pod);
    const sidecars = ended || lacksImage(pod) ? undefined : syncSidecars(pod, running, this.#clock());
    const ready = !lacksImage(pod) && (running?.ready ?? true);
    return { is: 'placed', address, ready, failure: running?.failure, ended, sidecars };
  }

  /** A text: why the containers cannot start. */
  #runningOf(pod: JsonObject, address: string): Running | string | undefined {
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

  /** Containers that are to end, and that no runtime runs, have succeeded at once. */
  #endOfNothing(pod: JsonObject): Ended[] | undefined {
    if (!isToEnd(pod)) return undefined;
    const containers = [...objectsAt(pod, 'spec', 'initContainers'), ...objectsAt(pod, 'spec', 'containers')];
    return containers.map(() => ({ exitCode: 0, message: '', at: this.#clock().getTime() }));
  }

  #hindranceOf(pod: JsonObject): string | undefined {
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

  /** A claim that does not exist yet counts as an empty object, which is not bound. */
  #claimsOf(pod: JsonObject): JsonObject[] {
    return objectsAt(pod, 'spec', 'volumes').flatMap((volume) => {
      const name = claimNameOf(pod, volume);
      const claim = name ? this.#api.find(this.#claim, namespaceOf(pod), name) : undefined;
      return name ? [claim && mayUse(pod, volume, claim) ? claim : {}] : [];
    });
  }

  /** A pod that is gone without a stop was deleted by force, or its node died. */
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

  /** Pods may wait for a claim or a Secret that is there now. */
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

/** The count from which `#nextAddress` made the address; 0: there is no address. */
const numberOf = (address: string): number =>
  address
    .split('.')
    .slice(2)
    .reduce((number, part) => number * 256 + Number(part), 0);

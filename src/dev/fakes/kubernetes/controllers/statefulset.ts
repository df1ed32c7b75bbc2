/**
 * The fake StatefulSet controller, which creates pods and claims. It supports the features that this operator
 * uses: Parallel, OnDelete, retention policies and revisions. It is level-triggered: after each change, it
 * compares the live objects with the spec.
 */
import type { Api } from '../api/api-verbs.ts';
import { at, type JsonObject, metadataOf, same, textAt } from '../api/json-helpers.ts';
import type { Kind } from '../api/kinds.ts';
import { isReady, isTerminating, nameOf, namespaceOf, objectsAt, uidOf } from '../api/object-accessors.ts';
import { quotaExceeded } from './check-pod-quota.ts';
import { recordEvent } from './record-event.ts';
import { claimsFor, podFor, revisionOf, revisionOfPod, withOwners } from './statefulset-pods-and-claims.ts';
import { WorkQueue } from './work-queue.ts';

const MANAGER = { manager: 'kube-controller-manager' };

export class StatefulSetController {
  readonly #api: Api;
  readonly #clock: () => Date;
  readonly #work = new WorkQueue((key) => this.#sync(key));
  /**
   * The StatefulSets that lack pods because of a quota. They are synced again when a quota changes or a pod
   * is deleted.
   */
  readonly #held = new Set<string>();
  readonly #kinds: {
    readonly set: Kind;
    readonly pod: Kind;
    readonly claim: Kind;
  };

  constructor(api: Api, clock: () => Date) {
    this.#api = api;
    this.#clock = clock;
    this.#kinds = {
      set: api.kindOf('apps/v1', 'StatefulSet'),
      pod: api.kindOf('v1', 'Pod'),
      claim: api.kindOf('v1', 'PersistentVolumeClaim'),
    };
    api.onChange(({ type, stored: { resource, namespace, name, object } }) => {
      if (resource === 'statefulsets.apps') this.#work.add(`${namespace}/${name}`);
      if (resource === 'pods.') {
        const owner = objectsAt(object, 'metadata', 'ownerReferences').find(
          (one) => one.kind === 'StatefulSet',
        );
        if (owner) this.#work.add(`${namespace}/${textAt(owner, 'name') ?? ''}`);
      }
      if (resource === 'resourcequotas.' || (resource === 'pods.' && type === 'DELETED')) {
        for (const key of this.#held) this.#work.add(key);
      }
    });
    for (const set of api.list(this.#kinds.set)) this.#work.add(`${namespaceOf(set)}/${nameOf(set)}`);
  }

  /** Syncs the StatefulSets that have changed. Returns true if there were any. */
  step(): boolean {
    return this.#work.drain();
  }

  #sync(key: string): void {
    this.#held.delete(key);
    const [namespace = '', name = ''] = key.split('/');
    const set = this.#api.find(this.#kinds.set, namespace, name);
    if (!set || isTerminating(set)) return;
    const replicas = Number(at(set, 'spec', 'replicas') ?? 0);
    const pods = this.#podsOf(set);
    for (const ordinal of new Set([...pods.keys(), ...Array(replicas).keys()])) {
      this.#keepClaims(set, ordinal, pods.get(ordinal), ordinal < replicas);
    }
    for (const [ordinal, pod] of pods) {
      if (ordinal >= replicas && !isTerminating(pod))
        this.#api.delete(this.#kinds.pod, namespace, nameOf(pod));
    }
    for (let ordinal = 0; ordinal < replicas; ordinal += 1) {
      if (!pods.has(ordinal) && !this.#ensurePod(set, ordinal)) {
        this.#held.add(key);
        break;
      }
    }
    this.#updateStatus(set);
  }

  /** Returns the pods that a StatefulSet owns, by ordinal. */
  #podsOf(set: JsonObject): Map<number, JsonObject> {
    const prefix = `${nameOf(set)}-`;
    const pods = this.#api.store.ownedBy(uidOf(set)).filter(({ resource }) => resource === 'pods.');
    return new Map(
      pods
        .map(({ name, object }) => [Number(name.slice(prefix.length)), object] as const)
        .filter(([ordinal]) => Number.isInteger(ordinal))
        .sort(([a], [b]) => a - b),
    );
  }

  #keepClaims(set: JsonObject, ordinal: number, pod: JsonObject | undefined, wanted: boolean): void {
    const namespace = namespaceOf(set);
    for (const claim of claimsFor(set, ordinal)) {
      const live = this.#api.find(this.#kinds.claim, namespace, nameOf(claim));
      const owned = withOwners(live ?? claim, set, pod, wanted);
      if (live && owned) this.#api.update(this.#kinds.claim, namespace, nameOf(live), owned, MANAGER);
      if (!live && wanted) this.#api.create(this.#kinds.claim, namespace, owned ?? claim, MANAGER);
    }
  }

  /**
   * Creates or adopts the pod with this ordinal. If a quota forbids it, records an Event on the StatefulSet
   * and returns false.
   */
  #ensurePod(set: JsonObject, ordinal: number): boolean {
    const pod = podFor(set, ordinal);
    const there = this.#api.find(this.#kinds.pod, namespaceOf(set), nameOf(pod));
    if (there) {
      this.#adopt(there, set, pod);
      return true;
    }
    const refusal = quotaExceeded(this.#api, namespaceOf(set), nameOf(pod));
    if (refusal) {
      const message = `create Pod ${nameOf(pod)} in StatefulSet ${nameOf(set)} failed error: ${refusal}`;
      const event = { component: 'statefulset-controller', reason: 'FailedCreate', message };
      recordEvent(this.#api, set, { ...MANAGER, ...event }, this.#clock());
      return false;
    }
    this.#api.create(this.#kinds.pod, namespaceOf(set), pod, MANAGER);
    return true;
  }

  /**
   * Adopts a pod that an earlier StatefulSet of the same name left behind (`--cascade=orphan`). A pod that
   * does not match the selector or has another owner is left alone.
   */
  #adopt(there: JsonObject, set: JsonObject, wanted: JsonObject): void {
    const selector = Object.entries(at(set, 'spec', 'selector', 'matchLabels') ?? {});
    const isSelected = selector.every(([key, value]) => at(there, 'metadata', 'labels', key) === value);
    if (!isSelected || isTerminating(there) || at(there, 'metadata', 'ownerReferences')) return;
    const ownerReferences = at(wanted, 'metadata', 'ownerReferences') ?? [];
    const adopted = { ...there, metadata: { ...metadataOf(there), ownerReferences } };
    this.#api.update(this.#kinds.pod, namespaceOf(set), nameOf(there), adopted, MANAGER);
  }

  #updateStatus(set: JsonObject): void {
    const pods = [...this.#podsOf(set).values()];
    const updateRevision = revisionOf(set);
    // As observed on a real cluster, currentRevision never advances under the OnDelete strategy.
    const currentRevision = textAt(set, 'status', 'currentRevision') ?? updateRevision;
    const ready = pods.filter(isReady).length;
    const status: JsonObject = {
      observedGeneration: at(set, 'metadata', 'generation') ?? 1,
      replicas: pods.length,
      readyReplicas: ready,
      availableReplicas: ready,
      currentReplicas: pods.filter((pod) => revisionOfPod(pod) === currentRevision).length,
      updatedReplicas: pods.filter((pod) => revisionOfPod(pod) === updateRevision).length,
      currentRevision,
      updateRevision,
      collisionCount: 0,
    };
    if (same(set.status, status)) return;
    const options = { ...MANAGER, subresource: 'status' } as const;
    this.#api.update(this.#kinds.set, namespaceOf(set), nameOf(set), { ...set, status }, options);
  }
}

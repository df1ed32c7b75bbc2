/**
 * The `Cluster` interface has every call that the operator makes to the Kubernetes API. client.ts implements
 * it, and tests wrap it to inject faults into single methods.
 *
 * Every method takes an AbortSignal as its deadline, and throws only `Retryable` or `Permanent`
 * (src/errors.ts). Connection errors, an expired deadline and statuses such as 408, 409, 429 and 5xx are
 * Retryable: see `toFailure`.
 */

import type { Deployment, StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { CronJob, Job } from 'kubernetes-types/batch/v1.d.ts';
import type {
  ConfigMap,
  Event as CoreEvent,
  Namespace,
  PersistentVolumeClaim,
  Pod,
  Secret,
  Service,
  ServiceAccount,
} from 'kubernetes-types/core/v1.d.ts';
import type { NetworkPolicy } from 'kubernetes-types/networking/v1.d.ts';
import type { PodDisruptionBudget } from 'kubernetes-types/policy/v1.d.ts';
import type { Role, RoleBinding } from 'kubernetes-types/rbac/v1.d.ts';
import type { MysqlDatabase } from '../api/database.ts';
import type { Live, Named } from '../api/kubernetes-object.ts';
import type { Mysql } from '../api/mysql.ts';
import type { EventReason } from '../api/reasons.ts';
import type { MysqlSource } from '../api/source.ts';

export type { KubernetesObject, Live, Named } from '../api/kubernetes-object.ts';

/**
 * The kinds that the operator reads or writes. Objects are plain JSON: timestamps stay strings, and unknown
 * fields are kept.
 */
export interface Kinds {
  readonly Mysql: Mysql;
  readonly MysqlDatabase: MysqlDatabase;
  readonly MysqlSource: MysqlSource;
  /** Namespaces are cluster-scoped, so of the `Cluster` methods only `pages` can read them. */
  readonly Namespace: Namespace;
  readonly StatefulSet: StatefulSet;
  readonly Deployment: Deployment;
  readonly Service: Service;
  readonly ConfigMap: ConfigMap;
  readonly Secret: Secret;
  readonly PodDisruptionBudget: PodDisruptionBudget;
  readonly NetworkPolicy: NetworkPolicy;
  readonly Pod: Pod;
  readonly PersistentVolumeClaim: PersistentVolumeClaim;
  readonly CronJob: CronJob;
  readonly Job: Job;
  readonly ServiceAccount: ServiceAccount;
  readonly Role: Role;
  readonly RoleBinding: RoleBinding;
}
export type Kind = keyof Kinds;

/**
 * Identifies one version of one object, by uid and resourceVersion. A write that carries it fails if the
 * object has since been changed or recreated.
 */
export interface Identity {
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

export interface ObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** The labels and annotations to set on an object. A null value removes the key. */
export interface MetadataPatch {
  readonly labels?: Readonly<Record<string, string | null>>;
  readonly annotations?: Readonly<Record<string, string | null>>;
}

/** A JSON merge patch of an object's spec, and optionally of its annotations. */
export interface SpecPatch extends Pick<MetadataPatch, 'annotations'> {
  readonly spec: object;
}

export interface ImagePatch extends Pick<MetadataPatch, 'annotations'> {
  readonly container: string;
  readonly image: string;
}

/** A Kubernetes Event to be recorded on a Mysql (events.k8s.io/v1). */
export interface EventToRecord {
  readonly regarding: Mysql;
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  /** What the reconciler did, as a verb in UpperCamelCase. */
  readonly action: string;
  /** The Event's human-readable message. The client truncates it to the API's limit of 1,024 bytes. */
  readonly note: string;
}

export interface Cluster {
  /** Reads an object, never from a cache. Returns undefined if it does not exist. */
  get<K extends Kind>(
    kind: K,
    namespace: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]> | undefined>;

  /**
   * Reads only an object's metadata, so that a Secret's values are not transferred. The result comes from the
   * API server's cache, and may be stale.
   */
  getMetadata(
    kind: Kind,
    namespace: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Live['metadata'] | undefined>;

  /**
   * Reads an object of any kind, such as a source's sink. Returns undefined if it or its kind does not exist.
   */
  getReferenced(reference: ObjectReference, signal: AbortSignal): Promise<unknown>;

  /** Lists the objects in a namespace that have all of `labels`. */
  list<K extends Kind>(
    kind: K,
    namespace: string,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]>[]>;

  /**
   * Lists the objects of all namespaces in pages of `limit`, to bound memory use. If a continue token expires
   * (410), the list restarts, so an object may appear twice but none is missed.
   */
  pages<K extends Kind>(
    kind: K,
    options: { readonly labels?: Readonly<Record<string, string>>; readonly limit: number },
    signal: AbortSignal,
  ): AsyncIterable<readonly Live<Kinds[K]>[]>;

  /**
   * Returns the latest 20 core/v1 Events about an object, newest last. They explain, for example, why a pod
   * cannot be created.
   */
  events(kind: Kind, namespace: string, name: string, signal: AbortSignal): Promise<CoreEvent[]>;

  /**
   * Performs a server-side apply as the field manager `mysql-operator`.
   *
   * With `live`, the apply overrides other field managers (force), but fails Retryable if the uid or
   * resourceVersion no longer matches. Without `live`, the object is expected to be new and the apply is not
   * forced, so a conflict with an existing object of that name fails instead of taking its fields over.
   */
  apply<K extends Kind>(
    kind: K,
    object: Named<Kinds[K]>,
    live: Identity | undefined,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]>>;

  /** Creates an object and never overwrites one. Retryable when it exists already. */
  create<K extends Kind>(kind: K, object: Named<Kinds[K]>, signal: AbortSignal): Promise<Live<Kinds[K]>>;

  /** Applies the whole status by compare-and-swap on `live`'s uid and resourceVersion. */
  applyStatus<T extends Mysql | MysqlDatabase | MysqlSource = Mysql>(
    live: Identity,
    status: NonNullable<T['status']>,
    signal: AbortSignal,
  ): Promise<T>;

  /**
   * Sets labels and annotations, and removes those that are null, if the uid and resourceVersion still match.
   * It uses a merge patch, because a server-side apply could not remove keys that another field manager has
   * set.
   */
  patchMetadata(live: Identity, patch: MetadataPatch, signal: AbortSignal): Promise<void>;

  /**
   * Changes some fields of the spec, if the uid and resourceVersion still match. It uses a merge patch,
   * because an apply would have to repeat all the other fields.
   */
  patchSpec(live: Identity, patch: SpecPatch, signal: AbortSignal): Promise<void>;

  /**
   * Changes the image of one container of a pod, if the uid and resourceVersion still match. The kubelet
   * restarts only that container.
   */
  setImage(pod: Identity, patch: ImagePatch, signal: AbortSignal): Promise<void>;

  /**
   * Deletes an object and its dependents, with the uid and resourceVersion as preconditions. It succeeds if
   * the object is already gone. `gracePeriodSeconds` replaces the grace period of a pod.
   */
  delete(live: Identity, signal: AbortSignal, gracePeriodSeconds?: number): Promise<void>;

  /** Records an Event. Throws like the other methods; the caller decides whether the failure matters. */
  announce(announcement: EventToRecord, signal: AbortSignal): Promise<void>;
}

export function identityOf(kind: Kind, { metadata }: Live): Identity {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { kind, namespace, name, uid, resourceVersion };
}

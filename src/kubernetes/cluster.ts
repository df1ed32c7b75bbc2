/**
 * The `Cluster` port: everything that the function asks of a Kubernetes API server. Its adapter is client.ts. Tests put
 * faults in front of it, one method at a time.
 *
 * Every method takes an AbortSignal as deadline and throws only `Retryable` or `Permanent` (src/errors.ts):
 * Retryable for 408/409/429/5xx, connection errors and an expired deadline, Permanent for the rest.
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
import type { Live, Named } from '../api/live.ts';
import type { Mysql } from '../api/mysql.ts';
import type { EventReason } from '../api/reasons.ts';

export type { KubernetesObject, Live, Named } from '../api/live.ts';

/** The kinds the function reads or writes, as plain JSON (no Date objects, unknown fields kept). */
export interface Kinds {
  readonly Mysql: Mysql;
  readonly MysqlDatabase: MysqlDatabase;
  /** Only for `pages`. */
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

/** One incarnation of an object in one exact state. A write that carries it changes that object in that state, or nothing. */
export interface Identity {
  readonly kind: Kind;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly resourceVersion: string;
}

/** Null removes the label or annotation. */
export interface Marks {
  readonly labels?: Readonly<Record<string, string | null>>;
  readonly annotations?: Readonly<Record<string, string | null>>;
}

/** A JSON merge patch. */
export interface SpecPatch extends Pick<Marks, 'annotations'> {
  readonly spec: object;
}

export interface ImagePatch extends Pick<Marks, 'annotations'> {
  readonly container: string;
  readonly image: string;
}

/** A Kubernetes Event to be recorded on a Mysql (events.k8s.io/v1). */
export interface Announcement {
  readonly regarding: Mysql;
  readonly type: 'Normal' | 'Warning';
  readonly reason: EventReason;
  /** UpperCamelCase verb of what the function did. */
  readonly action: string;
  /** For a person; cut at 1,024 bytes (the API's limit) by the adapter. */
  readonly note: string;
}

export interface Cluster {
  /** The live object, never from a cache; undefined when it does not exist. */
  get<K extends Kind>(
    kind: K,
    namespace: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]> | undefined>;

  /** The same without its content, so that no value of a Secret is sent. From the API server's cache, which may lag. */
  getMetadata(
    kind: Kind,
    namespace: string,
    name: string,
    signal: AbortSignal,
  ): Promise<Live['metadata'] | undefined>;

  /** All objects of a namespace that carry every one of `labels`. */
  list<K extends Kind>(
    kind: K,
    namespace: string,
    labels: Readonly<Record<string, string>>,
    signal: AbortSignal,
  ): Promise<Live<Kinds[K]>[]>;

  /**
   * All objects of all namespaces in pages of `limit`, so that memory stays flat. When a continue token expires (410),
   * the adapter begins the list again: then an object may come twice, but none is missed.
   */
  pages<K extends Kind>(
    kind: K,
    options: { readonly labels?: Readonly<Record<string, string>>; readonly limit: number },
    signal: AbortSignal,
  ): AsyncIterable<readonly Live<Kinds[K]>[]>;

  /** The newest core/v1 Events about this object (at most 20), newest last. They say, for example, why a pod cannot be created. */
  events(kind: Kind, namespace: string, name: string, signal: AbortSignal): Promise<CoreEvent[]>;

  /**
   * Server-side apply as field manager `mysql-operator`.
   * With `live`, the body carries its uid and resourceVersion, and the apply wins over other field managers (force). So it
   * changes that object in that state, or fails Retryable. Without `live`, the object is to be created, and the apply does
   * not force: if somebody else has an object of that name, the call fails with a conflict and takes nothing over.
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
  applyStatus<T extends Mysql | MysqlDatabase = Mysql>(
    live: Identity,
    status: NonNullable<T['status']>,
    signal: AbortSignal,
  ): Promise<T>;

  /**
   * Sets labels and annotations, and removes those that are null, by a merge patch that carries uid and resourceVersion. A server-side
   * apply could only remove what it has set itself, but these must go whoever set them.
   */
  patchMetadata(live: Identity, marks: Marks, signal: AbortSignal): Promise<void>;

  /** The same for some fields of the spec, where an apply would have to bring all the others. */
  patchSpec(live: Identity, patch: SpecPatch, signal: AbortSignal): Promise<void>;

  /** The same for the image of one container of a pod. The kubelet restarts that container alone. */
  setImage(pod: Identity, patch: ImagePatch, signal: AbortSignal): Promise<void>;

  /**
   * Deletes that very incarnation in that very state (preconditions uid and resourceVersion). Its dependents go with it.
   * An object already gone is success.
   */
  delete(live: Identity, signal: AbortSignal): Promise<void>;

  /** Records an Event. Throws like the other methods; the caller decides whether the failure matters. */
  announce(announcement: Announcement, signal: AbortSignal): Promise<void>;
}

export function identityOf(kind: Kind, { metadata }: Live): Identity {
  const { namespace, name, uid, resourceVersion } = metadata;
  return { kind, namespace, name, uid, resourceVersion };
}

/**
 * Summarises each Mysql's StatefulSet and pods while the resync lists them in pages. A summary takes a few
 * hundred bytes, so 10,000 clusters fit into a few megabytes. Summaries are looked up by name, because a
 * cluster's pods are not adjacent in the list: those of the clusters `a` and `a-0` sort as `a-0`, `a-0-0`,
 * `a-1`.
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentImageOn } from '../../api/agent-image-annotations.ts';
import { controllerOf, type Live } from '../../api/kubernetes-object.ts';
import {
  isOfPluginJob,
  LABEL,
  parsePodName,
  refKey,
  refOf,
} from '../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../api/pod-readiness.ts';
import { finishedAtMs, terminationDeadlineMs } from '../../api/pod-termination-times.ts';
import { millisOf } from '../../api/timestamp.ts';
import { upToDateRevisions } from '../../api/up-to-date-statefulset-revisions.ts';

export interface WorkloadSummary {
  /** The UID of the StatefulSet's controlling owner, or undefined if no StatefulSet has been seen. */
  owner: string | undefined;
  /** The StatefulSet's replica count if all replicas are ready, and otherwise undefined. */
  convergedReplicas: number | undefined;
  /**
   * The StatefulSet revisions whose pods match the spec and need no restart. Empty if no StatefulSet has been
   * seen.
   */
  upToDateRevisions: readonly string[];
  /**
   * The distinct revisions of the member pods, with '' for a pod that has none. There are rarely more than
   * two.
   */
  revisions: readonly string[];
  /** The distinct agent images of the member pods. */
  agentImages: readonly string[];
  pods: number;
  /** The number of member pods that are Ready, have a role label and are not being deleted. */
  servingPods: number;
  /**
   * The name of the pod that is labelled as primary. It is undefined if there is none, and SEVERAL if there
   * is more than one.
   */
  primary: string | undefined;
  /** When the readiness of any member pod last changed, in milliseconds since 1970. */
  changedAt: number;
  /** When a pod of a backup or verification Job last ended, in milliseconds since 1970. */
  runEndedAt: number;
  /**
   * The latest end of a grace period among the Job pods that are deleted but still running, in milliseconds
   * since 1970.
   */
  runDueToEnd?: number;
  /** True if a doorbell pod is Ready. */
  hasDoorbell?: true;
  /** The number of pooler pods that are Ready. */
  poolers?: number;
}

export class WorkloadSummaries {
  readonly #byKey = new Map<string, WorkloadSummary>();

  get(key: string): WorkloadSummary | undefined {
    return this.#byKey.get(key);
  }

  addStatefulSet(set: Live<StatefulSet>): void {
    const summary = this.#summary(refKey(refOf(set)));
    const { spec, status, metadata } = set;
    const replicas = spec?.replicas ?? 1;
    const isObserved = status?.observedGeneration === metadata.generation && !metadata.deletionTimestamp;
    const complete = status?.replicas === replicas && (status.readyReplicas ?? 0) === replicas;
    summary.owner = controllerOf(set)?.uid;
    summary.convergedReplicas = isObserved && complete ? replicas : undefined;
    summary.upToDateRevisions = upToDateRevisions(set) ?? [];
  }

  addPod(pod: Live<Pod>): void {
    const { metadata, status } = pod;
    const jobOf = metadata.labels?.[LABEL.jobOf];
    if (jobOf) {
      // Skip restore pods, whose outcome is recorded on the volume and not in the status.
      if (metadata.labels?.[LABEL.job] === 'restore') return;
      // The status does not record the pods of the plugin's Jobs either.
      if (isOfPluginJob(metadata.labels)) return;
      const summary = this.#summary(refKey({ namespace: metadata.namespace, name: jobOf }));
      summary.runEndedAt = Math.max(summary.runEndedAt, finishedAtMs(pod));
      const due = terminationDeadlineMs(pod);
      if (due) summary.runDueToEnd = Math.max(summary.runDueToEnd ?? 0, due);
      return;
    }
    const doorbellOf = metadata.labels?.[LABEL.doorbell] && metadata.labels[LABEL.cluster];
    if (doorbellOf && isReady(pod))
      this.#summary(refKey({ namespace: metadata.namespace, name: doorbellOf })).hasDoorbell = true;
    const poolerOf = metadata.labels?.[LABEL.poolerOf];
    if (poolerOf && isReady(pod)) {
      const summary = this.#summary(refKey({ namespace: metadata.namespace, name: poolerOf }));
      summary.poolers = (summary.poolers ?? 0) + 1;
    }
    const of = parsePodName(metadata.name);
    if (!of || metadata.labels?.[LABEL.cluster] !== of.cluster) return;
    const summary = this.#summary(refKey({ namespace: metadata.namespace, name: of.cluster }));
    const ready = status?.conditions?.find((condition) => condition.type === 'Ready');
    const role = metadata.labels[LABEL.role];
    const revision = metadata.labels['controller-revision-hash'] ?? '';
    const agentImage = agentImageOn(pod);
    summary.pods += 1;
    if (agentImage && !summary.agentImages.includes(agentImage))
      summary.agentImages = [...summary.agentImages, agentImage];
    if (!summary.revisions.includes(revision)) summary.revisions = [...summary.revisions, revision];
    if (isReady(pod) && role !== undefined) summary.servingPods += 1;
    if (role === 'primary') summary.primary = summary.primary === undefined ? metadata.name : SEVERAL;
    summary.changedAt = Math.max(summary.changedAt, millisOf(ready?.lastTransitionTime));
  }

  #summary(key: string): WorkloadSummary {
    const known = this.#byKey.get(key);
    if (known) return known;
    const fresh: WorkloadSummary = {
      owner: undefined,
      convergedReplicas: undefined,
      upToDateRevisions: [],
      revisions: [],
      agentImages: [],
      pods: 0,
      servingPods: 0,
      primary: undefined,
      changedAt: 0,
      runEndedAt: 0,
    };
    this.#byKey.set(key, fresh);
    return fresh;
  }
}

/**
 * The value of `Summary.primary` when several pods are labelled as primary. It equals no pod's name, so it
 * never matches the expected primary.
 */
const SEVERAL = '';

/**
 * What the resync remembers of a Mysql's StatefulSet and pods while it reads them in pages. That is a few hundred bytes, so 10,000 clusters
 * fit into a few megabytes. Each pod is added to its cluster by name, because the pods of a cluster do not come in a row: sorted by name,
 * those of the clusters `a` and `a-0` come as `a-0`, `a-0-0`, `a-1`.
 */

import type { StatefulSet } from 'kubernetes-types/apps/v1.d.ts';
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import { agentImageOn } from '../../api/agent-image.ts';
import { dueToEnd, endOf } from '../../api/ended.ts';
import { controllerOf, type Live } from '../../api/live.ts';
import { LABEL, parsePodName, refKey, refOf } from '../../api/names.ts';
import { isReady } from '../../api/ready.ts';
import { revisionsAsAsked } from '../../api/revisions.ts';
import { millisOf } from '../../api/timestamp.ts';

export interface Summary {
  /** Uid of the StatefulSet's controlling owner; undefined while no StatefulSet was seen. */
  owner: string | undefined;
  /** Replicas of the StatefulSet once all of them are ready; undefined before that, or while it was not seen. */
  convergedReplicas: number | undefined;
  /** Revisions of the StatefulSet whose pods are as asked; none while it was not seen. */
  asAsked: readonly string[];
  /** Those of its pods, '' for a pod that has none. Rarely more than two. */
  revisions: readonly string[];
  /** The images that their agents were given. */
  agentImages: readonly string[];
  pods: number;
  /** Pods that are Ready, have a role and are not being deleted. */
  good: number;
  /** Name of the pod that has the primary's label; undefined when none has it, SEVERAL when more than one has. */
  primary: string | undefined;
  /** When the readiness of any of its pods changed last, in milliseconds since 1970. */
  changedAt: number;
  /** When a pod of its backup Jobs ended last, in milliseconds since 1970. */
  runEndedAt: number;
  /** When the last of them that is deleted and still runs should have ended. */
  runDueToEnd?: number;
  /** A pod of its doorbell is Ready. */
  hasDoorbell?: true;
  /** Pods of its pooler that are Ready. */
  poolers?: number;
}

export class Summaries {
  readonly #byKey = new Map<string, Summary>();

  get(key: string): Summary | undefined {
    return this.#byKey.get(key);
  }

  addStatefulSet(set: Live<StatefulSet>): void {
    const summary = this.#summary(refKey(refOf(set)));
    const { spec, status, metadata } = set;
    const replicas = spec?.replicas ?? 1;
    const seenTo = status?.observedGeneration === metadata.generation && !metadata.deletionTimestamp;
    const complete = status?.replicas === replicas && (status.readyReplicas ?? 0) === replicas;
    summary.owner = controllerOf(set)?.uid;
    summary.convergedReplicas = seenTo && complete ? replicas : undefined;
    summary.asAsked = revisionsAsAsked(set) ?? [];
  }

  addPod(pod: Live<Pod>): void {
    const { metadata, status } = pod;
    const worksFor = metadata.labels?.[LABEL.jobOf];
    if (worksFor) {
      // what a restore did stands on its volume, and not in the status
      if (metadata.labels?.[LABEL.job] === 'restore') return;
      const summary = this.#summary(refKey({ namespace: metadata.namespace, name: worksFor }));
      summary.runEndedAt = Math.max(summary.runEndedAt, endOf(pod));
      const due = dueToEnd(pod);
      if (due) summary.runDueToEnd = Math.max(summary.runDueToEnd ?? 0, due);
      return;
    }
    const ringsFor = metadata.labels?.[LABEL.doorbell] && metadata.labels[LABEL.cluster];
    if (ringsFor && isReady(pod))
      this.#summary(refKey({ namespace: metadata.namespace, name: ringsFor })).hasDoorbell = true;
    const poolsFor = metadata.labels?.[LABEL.poolerOf];
    if (poolsFor && isReady(pod)) {
      const summary = this.#summary(refKey({ namespace: metadata.namespace, name: poolsFor }));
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
    if (isReady(pod) && role !== undefined) summary.good += 1;
    if (role === 'primary') summary.primary = summary.primary === undefined ? metadata.name : SEVERAL;
    summary.changedAt = Math.max(summary.changedAt, millisOf(ready?.lastTransitionTime));
  }

  #summary(key: string): Summary {
    const known = this.#byKey.get(key);
    if (known) return known;
    const fresh: Summary = {
      owner: undefined,
      convergedReplicas: undefined,
      asAsked: [],
      revisions: [],
      agentImages: [],
      pods: 0,
      good: 0,
      primary: undefined,
      changedAt: 0,
      runEndedAt: 0,
    };
    this.#byKey.set(key, fresh);
    return fresh;
  }
}

/** Equals no pod's name, so the resync never takes it for the right primary. */
const SEVERAL = '';

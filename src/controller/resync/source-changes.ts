/** Finds the MysqlSources whose status may be out of date, from the lists that the resync reads anyway. */
import type { Pod } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import { LABEL, type MysqlRef, refKey, refOf } from '../../api/object-names-labels-and-ports.ts';
import { isReady } from '../../api/pod-readiness.ts';
import { hasUnreconciledEdit, isAtRest, type MysqlSource, readyConditionOf } from '../../api/source.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readSources } from '../../kubernetes/list-sources.ts';

export class SourceChangeDetector {
  /** The error with which listing the sources has failed, if it has. */
  failure: Failure | undefined;
  #sources: readonly MysqlSource[] = [];
  /** Whether a source has a ready pod, for each source that has any pod. */
  readonly #pods = new Map<string, boolean>();
  readonly #restingMysqls = new Set<string>();

  async list(cluster: Cluster, signal: AbortSignal): Promise<void> {
    try {
      this.#sources = await readSources(cluster, undefined, signal);
    } catch (error) {
      this.failure = asFailure(error);
    }
  }

  addPod(pod: Live<Pod>): void {
    const name = pod.metadata.labels?.[LABEL.source];
    const key = name && refKey({ namespace: pod.metadata.namespace, name });
    if (key) this.#pods.set(key, this.#pods.get(key) || isReady(pod));
  }

  addMysql(mysql: Mysql): void {
    if (this.#sources.length > 0 && isAtRest(mysql)) this.#restingMysqls.add(refKey(refOf(mysql)));
  }

  /** `isDue` tells by its UID whether a source is reconciled even if it seems converged. */
  toReconcile(isDue: (uid: string) => boolean): MysqlRef[] {
    return this.#sources
      .filter((source) => isDue(source.metadata.uid) || !this.#isConverged(source))
      .map(refOf);
  }

  #isConverged(source: MysqlSource): boolean {
    if (hasUnreconciledEdit(source)) return false;
    const hasReadyPod = this.#pods.get(refKey(refOf(source)));
    const mysql = refKey({ namespace: source.metadata.namespace, name: source.spec.mysql.name });
    const reason = readyConditionOf(source)?.reason;
    return this.#restingMysqls.has(mysql)
      ? reason === 'Asleep' && hasReadyPod === undefined
      : reason === 'Streaming' && hasReadyPod === true;
  }
}

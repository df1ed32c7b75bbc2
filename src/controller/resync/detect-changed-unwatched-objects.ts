/**
 * Finds the Mysqls whose Secrets or other unwatched objects have changed, with one request for each object.
 */

import type { MysqlDatabase } from '../../api/database.ts';
import type { Mysql } from '../../api/mysql.ts';
import { type MysqlRef, refOf } from '../../api/object-names-labels-and-ports.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { compareVersions } from '../../kubernetes/track-unwatched-object-versions.ts';
import { anySignal } from '../../util/any-signal.ts';
import { forEachConcurrently } from '../../util/for-each-concurrently.ts';

/**
 * The time limit for comparing versions, which leaves time to post events before the Job's deadline. Mysqls
 * that are not compared by then wait for their hourly reconcile.
 */
const BUDGET_MS = 120_000;

interface Recorded {
  readonly mysql: MysqlRef;
  readonly namespace: string;
  /**
   * The object's `status.observedVersions` as JSON text, so that those of 10,000 Mysqls fit into the heap.
   */
  readonly json: string;
}

interface Compared {
  readonly changed: Set<MysqlRef>;
  /**
   * The number of Mysqls and MysqlDatabases that were not compared, because of a missing permission, the time
   * limit or a failed request.
   */
  uncompared: number;
  failure?: Failure;
}

export class UnwatchedChangeDetector {
  readonly #recorded: Recorded[] = [];

  add(object: Mysql, databases: readonly MysqlDatabase[] = []): void {
    const mysql = refOf(object);
    for (const { metadata, status } of [object, ...databases]) {
      if (!status?.observedVersions) continue;
      const json = JSON.stringify(status.observedVersions);
      this.#recorded.push({ mysql, namespace: metadata.namespace, json });
    }
  }

  async compare(cluster: Cluster, deadline: AbortSignal): Promise<Compared> {
    const result: Compared = { changed: new Set(), uncompared: 0 };
    const signal = anySignal([deadline, AbortSignal.timeout(BUDGET_MS)]);
    await forEachConcurrently(this.#recorded, async ({ mysql, namespace, json }) => {
      if (result.changed.has(mysql)) return;
      try {
        signal.throwIfAborted();
        const found = await compareVersions(namespace, JSON.parse(json), cluster, signal);
        if (found === 'changed') result.changed.add(mysql);
        if (found === 'forbidden') result.uncompared += 1;
      } catch (error) {
        result.uncompared += 1;
        if (!signal.aborted) result.failure = asFailure(error);
      }
    });
    return result;
  }
}

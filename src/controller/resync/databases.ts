/** Compares all MysqlDatabases with what their Mysqls have seen. The event of a deleted or moved object does not tell which Mysql it has left. */
import { fingerprintOf, type MysqlDatabase, mysqlOf, readyOf } from '../../api/database.ts';
import type { Mysql } from '../../api/mysql.ts';
import { refKey, refOf } from '../../api/names.ts';
import { isAsleep } from '../../api/sleep.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/cluster.ts';
import { byConsent, readDatabases } from '../../kubernetes/databases.ts';

export class DatabaseSurvey {
  readonly #cluster: Cluster;
  /** By the Mysql that they name. */
  readonly #asking: Map<string, readonly MysqlDatabase[]>;
  readonly #admitted = new Set<MysqlDatabase>();
  #failure: Failure | undefined;

  private constructor(cluster: Cluster, all: readonly MysqlDatabase[]) {
    this.#cluster = cluster;
    this.#asking = Map.groupBy(all, (one) => refKey(mysqlOf(one)));
  }

  /** Undefined: the installation has no such kind. */
  static async begin(cluster: Cluster, signal: AbortSignal): Promise<DatabaseSurvey | undefined> {
    const all = await readDatabases(cluster, {}, signal);
    return all && new DatabaseSurvey(cluster, all);
  }

  /** Why the namespaces could not be listed. */
  get failure(): Failure | undefined {
    return this.#failure;
  }

  async #admittedBy(mysql: Mysql, signal: AbortSignal): Promise<readonly MysqlDatabase[] | undefined> {
    // each further try could take a timeout
    if (this.#failure && mysql.spec.sharing?.namespaceSelector) return undefined;
    try {
      const asking = this.#asking.get(refKey(refOf(mysql))) ?? [];
      return (await byConsent(mysql, asking, this.#cluster, signal)).admitted;
    } catch (error) {
      this.#failure = asFailure(error);
      return undefined;
    }
  }

  /** `waiting`: for a Secret or a lock, of which no event tells. `unknown`: see `failure`. */
  async check(mysql: Mysql, signal: AbortSignal): Promise<'changed' | 'waiting' | 'unknown' | undefined> {
    if (mysql.metadata.deletionTimestamp) return undefined;
    const admitted = await this.#admittedBy(mysql, signal);
    if (!admitted) {
      // they must not pass for refused
      this.#asking.delete(refKey(refOf(mysql)));
      return 'unknown';
    }
    for (const one of admitted) this.#admitted.add(one);
    const { sharing } = mysql.status ?? {};
    if (!sharing && admitted.length === 0) return undefined;
    const reasons = new Set(admitted.map((one) => readyOf(one)?.reason));
    if (sharing?.observed !== fingerprintOf(admitted) || reasons.has('NotShared')) return 'changed';
    if (reasons.has('Pending') && !isAsleep(mysql)) return 'waiting';
    return reasons.has('PasswordMissing') || reasons.has('SecretFailed') ? 'waiting' : undefined;
  }

  /** Once this Mysql is checked. */
  servedBy(mysql: Mysql): readonly MysqlDatabase[] {
    return (this.#asking.get(refKey(refOf(mysql))) ?? []).filter((one) => this.#admitted.has(one));
  }

  /** Once all Mysqls are checked: those that none has admitted, and that do not say so yet. */
  get unanswered(): readonly MysqlDatabase[] {
    return [...this.#asking.values()]
      .flat()
      .filter((one) => !this.#admitted.has(one) && readyOf(one)?.reason !== 'NotShared');
  }
}

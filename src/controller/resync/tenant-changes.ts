/**
 * Compares all MysqlDatabases with what their Mysqls have last reconciled. All are needed, because the event
 * of a deleted or moved MysqlDatabase does not name the Mysql that it has left.
 */
import { currentReadyCondition, fingerprintOf, type MysqlDatabase, mysqlOf } from '../../api/database.ts';
import type { Mysql } from '../../api/mysql.ts';
import { refKey, refOf } from '../../api/object-names-labels-and-ports.ts';
import { isAsleep } from '../../api/sleep-state-annotation.ts';
import { asFailure, type Failure } from '../../errors.ts';
import type { Cluster } from '../../kubernetes/client-interface.ts';
import { readDatabases, splitByAdmission } from '../../kubernetes/list-and-admit-mysql-databases.ts';

export class TenantChangeDetector {
  readonly #cluster: Cluster;
  /** The MysqlDatabases, grouped by the Mysql that they refer to. */
  readonly #byMysql: Map<string, readonly MysqlDatabase[]>;
  readonly #admitted = new Set<MysqlDatabase>();
  #failure: Failure | undefined;

  private constructor(cluster: Cluster, all: readonly MysqlDatabase[]) {
    this.#cluster = cluster;
    this.#byMysql = Map.groupBy(all, (one) => refKey(mysqlOf(one)));
  }

  /**
   * Lists all MysqlDatabases, and returns an object with which each Mysql can be checked for changed tenants.
   * Returns undefined if their CRD or RBAC rules are missing.
   */
  static async begin(cluster: Cluster, signal: AbortSignal): Promise<TenantChangeDetector | undefined> {
    const all = await readDatabases(cluster, {}, signal);
    return all && new TenantChangeDetector(cluster, all);
  }

  /** The error with which listing the namespaces for a `spec.sharing.namespaceSelector` failed, if it did. */
  get failure(): Failure | undefined {
    return this.#failure;
  }

  async #admittedBy(mysql: Mysql, signal: AbortSignal): Promise<readonly MysqlDatabase[] | undefined> {
    // Do not list the namespaces again after a failure, since each attempt could run into a timeout.
    if (this.#failure && mysql.spec.sharing?.namespaceSelector) return undefined;
    try {
      const candidates = this.#byMysql.get(refKey(refOf(mysql))) ?? [];
      return (await splitByAdmission(mysql, candidates, this.#cluster, signal)).admitted;
    } catch (error) {
      this.#failure = asFailure(error);
      return undefined;
    }
  }

  /**
   * Returns why the Mysql's tenants need a reconcile, if they do. `waiting` means that a tenant waits for a
   * Secret or a lock, neither of which causes an event. `unknown` means that the namespaces could not be
   * listed (see `failure`).
   */
  async check(mysql: Mysql, signal: AbortSignal): Promise<'changed' | 'waiting' | 'unknown' | undefined> {
    if (mysql.metadata.deletionTimestamp) return undefined;
    const admitted = await this.#admittedBy(mysql, signal);
    if (!admitted) {
      // Forget this Mysql's MysqlDatabases, so that they are not reported as NotShared.
      this.#byMysql.delete(refKey(refOf(mysql)));
      return 'unknown';
    }
    for (const one of admitted) this.#admitted.add(one);
    const { sharing } = mysql.status ?? {};
    if (!sharing && admitted.length === 0) return undefined;
    const reasons = new Set(admitted.map((one) => currentReadyCondition(one)?.reason));
    if (sharing?.observed !== fingerprintOf(admitted) || reasons.has('NotShared')) return 'changed';
    if (reasons.has('Pending') && !isAsleep(mysql)) return 'waiting';
    return reasons.has('PasswordMissing') || reasons.has('SecretFailed') ? 'waiting' : undefined;
  }

  /** Returns the MysqlDatabases that this Mysql admits. Call `check` for the Mysql first. */
  servedBy(mysql: Mysql): readonly MysqlDatabase[] {
    return (this.#byMysql.get(refKey(refOf(mysql))) ?? []).filter((one) => this.#admitted.has(one));
  }

  /**
   * The MysqlDatabases that no Mysql admits and whose status does not yet say NotShared. The list is valid
   * only after `check` has been called for all Mysqls.
   */
  get newlyRefused(): readonly MysqlDatabase[] {
    return [...this.#byMysql.values()]
      .flat()
      .filter((one) => !this.#admitted.has(one) && currentReadyCondition(one)?.reason !== 'NotShared');
  }
}

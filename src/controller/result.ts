/** Defines the result of one reconcile, which the HTTP server and the log use. */
import type { MysqlRef } from '../api/object-names-labels-and-ports.ts';
import type { State } from '../api/reasons.ts';
import type { ReconcileResult as ServedResult } from '../runtime/server/reconcile-result.ts';

export interface ReconcileResult extends ServedResult {
  /**
   * The Mysql's state. `Gone` means that it does not exist or is being deleted, which is left to garbage
   * collection. `Unknown` means that it could not be read.
   */
  readonly state: State | 'Gone' | 'Unknown';
  /**
   * True if the Mysql waits for a timeout. No event signals its expiry, so the reconciler must stay running.
   */
  readonly hasTimeout?: true;
  /** The Mysql's MysqlSources, which are reconciled next, because they start and stop with it. */
  readonly sources?: readonly MysqlRef[];
  /** True if the members stop only after a run of the archiver, which the reconciler has to request. */
  readonly callsArchiver?: true;
  /**
   * True if this reconcile should have checked the tenants' Secrets for changes, but leaves that to the next
   * one.
   */
  readonly defersSecretCheck?: true;
}

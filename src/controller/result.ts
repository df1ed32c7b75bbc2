/** One reconcile of one Mysql, from reading to writing, as the server and the log see it. */
import type { State } from '../api/reasons.ts';
import type { ReconcileResult as ServedResult } from '../runtime/server/result.ts';

export interface ReconcileResult extends ServedResult {
  /** `Gone`: there is no such Mysql, or it is being deleted; garbage collection does the rest. `Unknown`: it could not be read. */
  readonly state: State | 'Gone' | 'Unknown';
  /** It waits for a time, of which no event will tell. */
  readonly hasTimeout?: true;
  /** It was to compare the Secrets of its MysqlDatabases, and leaves that to the next reconcile. */
  readonly owesComparison?: true;
}

/**
 * Keeps the secondaries from applying a client's DELETE of a parent row before they have applied the undo
 * that removed its children or changed their references. That order would stop them with a foreign key error.
 *
 * Secondaries order transactions by their write sets, and a row that the undo sends without foreign key
 * checks does not have its parent in the write set. So a second session locks those parents until the undo
 * has committed and has sent a barrier, which is a transaction that runs alone on every secondary.
 */
import { isMissing } from '../../mysql/accounts/tenant-owners-table.ts';
import { quoteTable } from '../../mysql/sql/catalog.ts';
import { all, areSame, listOf, matches } from '../base/column-sql.ts';
import type { OwnGtids } from '../base/own-gtids.ts';
import type { Primary } from '../base/primary.ts';
import type { UndoSession } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { columnsNamed, type ForeignKey, isSameTable, named, plainColumns } from '../base/table-shape.ts';
import { ROW } from '../base/workspace.ts';
import type { Journal } from '../merge/changes.ts';
import { conditionsFor, SELECT_BY_INDEX, type Values } from '../merge/live-rows.ts';
import type { Merged } from '../merge/merge.ts';
import { tableNamed, type WorkingTables } from '../merge/working-tables.ts';
import { restricts } from './send-rows.ts';

/**
 * The statement of a barrier. It only writes InnoDB's redo log to disk, but the secondaries order it like
 * DDL. An empty transaction is no barrier, because MySQL 9.7 applies it in parallel with other transactions.
 */
const BARRIER = 'FLUSH ENGINE LOGS';

/**
 * Selects the values that the foreign key `key` has on the primary in the rows of `table` that the undo
 * changes or removes. They identify the parents to lock.
 *
 * It leaves out the parents on which the undo's own transaction has exclusive locks, because the second
 * session would wait for those. They exist only if the undo changes the parent table too, which is then
 * `parents`. In its copies of that table's rows, they have a ROW up to `lastExclusive`. That includes the
 * rows that the undo inserts, whose ROW is negative.
 */
export function formerParents(
  table: WorkingTables,
  key: ForeignKey,
  parents: WorkingTables | undefined,
  lastExclusive = 0,
): Values {
  const columns = columnsNamed(table.shape, key.columns);
  const isParent = matches('parent', named(key.parentColumns), 'live', columns);
  const isNotOwn = (parents ? [parents.live, parents.merged] : []).map(
    (rows) =>
      `NOT EXISTS (SELECT 1 FROM ${rows} AS parent WHERE ${isParent} AND parent.${ROW} <= ${lastExclusive})`,
  );
  const select = sql`
    SELECT DISTINCT ${listOf('live', columns)} FROM ${table.live} AS live
      LEFT JOIN ${table.merged} AS merged ON merged.${ROW} = live.${ROW}
    WHERE (merged.${ROW} IS NULL OR NOT ${areSame('live', 'merged', plainColumns(table.shape))})
      AND ${all(isNotOwn)}`;
  return { columns, select };
}

/** Holds the locks on the parents for one transaction of an undo, which may take several attempts. */
export class HeldParents implements Disposable {
  readonly #primary: Primary;
  readonly #journal: Journal;
  #session = new DisposableStack();
  #holder: UndoSession | undefined;
  /** The locking queries of the last attempt. */
  #queries: string[] = [];
  #isLeaving = false;

  constructor(primary: Primary, journal: Journal) {
    this.#primary = primary;
    this.#journal = journal;
  }

  get needsBarrier(): boolean {
    return this.#isLeaving;
  }

  /**
   * Starts an attempt by locking the parents that the previous attempt has found, before the undo locks their
   * children. Otherwise a client that keeps trying to delete one of them could get its lock first, and make
   * every attempt fail.
   */
  async beginAttempt(): Promise<void> {
    this.#session.dispose();
    [this.#session, this.#holder] = [new DisposableStack(), undefined];
    await this.#lock();
  }

  /**
   * Locks the parents to which the changed rows referred before the undo. `leaving` are the tables in which a
   * row was deleted, or lost its reference, without foreign key checks.
   */
  async hold(leaving: readonly WorkingTables[], { lastExclusiveRows }: Merged): Promise<void> {
    const { workspace, tables, foreignKeys } = this.#journal;
    this.#queries = [];
    this.#isLeaving = leaving.length > 0;
    for (const table of leaving)
      for (const key of foreignKeys.filter((one) => isSameTable(one.child, table.shape) && restricts(one))) {
        const parents = tableNamed(tables, key.parent);
        const values = formerParents(table, key, parents, parents && lastExclusiveRows.get(parents));
        for await (const condition of conditionsFor(workspace, values, key.parentColumns, table.batchRows))
          this.#queries.push(
            `${SELECT_BY_INDEX} COUNT(*) FROM ${quoteTable(key.parent)} AS t WHERE ${condition} FOR SHARE`,
          );
      }
    await this.#lock();
  }

  async #lock(): Promise<void> {
    if (this.#queries.length === 0) return;
    this.#holder ??= await this.#primary.beginAnother(this.#session);
    // Wait only briefly. A client that deletes a parent may hold its lock while it waits for the undo's lock
    // on a child. InnoDB cannot see that deadlock, because the undo uses two sessions.
    await this.#holder.run('SET innodb_lock_wait_timeout = 1');
    for (const query of this.#queries)
      await this.#holder
        .run(query)
        .catch((error: unknown) => (isMissing(error) ? [] : Promise.reject(error)));
  }

  [Symbol.dispose](): void {
    this.#session.dispose();
  }
}

export async function sendBarrier(primary: Primary, own: OwnGtids): Promise<void> {
  await primary.once(own.gtid('barriers', own.lastIn(await primary.executed(), 'barriers') + 1), (session) =>
    session.run(BARRIER),
  );
}

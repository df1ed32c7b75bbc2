/**
 * Prefetches table definitions in batches. Read one at a time, the definition takes three quarters of the
 * time needed to compare a small table.
 */
import { describeTables, layoutOf, type Table, type TableName } from '../sql/catalog.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Queryable } from '../sql/queryable.ts';
import { settleAllOrThrow } from './compare-range.ts';

const BATCH_TABLES = 25;
const VALID_MS = 5_000;

/**
 * Returns a function that gives each server's definition of `tables[index]`, or undefined unless all servers
 * have the same one. Call that function with ascending indexes.
 */
export function prefetchDefinitions(
  sessions: readonly Queryable[],
  tables: readonly TableName[],
  now: () => number,
): (index: number) => Promise<Table[] | undefined> {
  let batch = { end: 0, readAt: 0, byServer: [] as Table[][] };
  return async (index) => {
    const { schema = '', name } = tables[index] ?? {};
    if (index >= batch.end || now() - batch.readAt > VALID_MS) {
      const next = tables.slice(index, index + BATCH_TABLES).filter((table) => table.schema === schema);
      const names = next.map((table) => table.name);
      const byServer = await settleAllOrThrow(sessions.map((db) => describeTables(db, schema, names))).catch(
        (error: unknown) => {
          if (serverError(error) === undefined) throw error;
          return [];
        },
      );
      batch = { end: index + next.length, readAt: now(), byServer };
    }
    const found = batch.byServer.flatMap(
      (own) => own.find((one) => one.schema === schema && one.name === name) ?? [],
    );
    return found.length === sessions.length && new Set(found.map(layoutOf)).size === 1 ? found : undefined;
  };
}

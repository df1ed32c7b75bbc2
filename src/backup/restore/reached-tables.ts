/** Works out which tables may differ when changes are left out of a replay. This file does no I/O. */
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';

/** A foreign key whose action changes the child. */
export interface Cascade {
  readonly parent: TableName;
  readonly child: TableName;
}

const MAX_NAMED_TABLES = 10;

/** Parses lines of four names in hex, as replay.sh writes them: a parent's two, and then its child's. */
export const parseCascades = (text: string): Cascade[] =>
  text
    .split('\n')
    .filter(Boolean)
    .map((line) => {
      const [parentSchema = '', parentName = '', schema = '', name = ''] = line
        .split('\t')
        .map((hex) => Buffer.from(hex, 'hex').toString());
      return { parent: { schema: parentSchema, name: parentName }, child: { schema, name } };
    });

/**
 * Returns the tables and all that their cascades reach, each once. The kind of change does not matter,
 * because a later transaction can cascade from a row that differs.
 */
export function reachedTables(tables: readonly TableName[], cascades: readonly Cascade[]): TableName[] {
  const byParent = Map.groupBy(cascades, ({ parent }) => quoteTable(parent));
  const reached = new Map(tables.map((table) => [quoteTable(table), table]));
  // The loop also visits the keys that it adds, and each only once, so it ends on a cycle too.
  for (const key of reached.keys())
    for (const { child } of byParent.get(key) ?? []) reached.set(quoteTable(child), child);
  return [...reached.values()];
}

/** Lists tables for a message, which has room for only a few. The Job's log has them all. */
export function listTablesBriefly(tables: readonly TableName[]): string {
  const names = [...new Set(tables.map(shownTable))];
  const more = names.splice(MAX_NAMED_TABLES).length;
  return names.join(', ') + (more > 0 ? ` and ${more} more in the Job's log` : '');
}

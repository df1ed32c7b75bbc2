/**
 * Gives the tables and columns in the recorded foreign keys of dropped tables the names that they have now.
 */
import { constraintsOf, withParent } from './base/constraint-text.ts';
import type { UndoSession } from './base/session.ts';
import { type ForeignKey, isSameTable, readShape } from './base/table-shape.ts';
import { type LoggedDdl, traceNames } from './base/trace-table.ts';
import type { DroppedTable, Recording } from './record/recording.ts';

export async function followParents(
  primary: UndoSession,
  { tables }: Recording,
  ddl: readonly LoggedDdl[],
): Promise<void> {
  const withChildren = tables.map((table) => ({
    ...table,
    childKeys: table.childKeys.map((key) => withPresentChild(key, table, ddl)),
  }));
  const followed: DroppedTable[] = [];
  for (const table of withChildren) {
    const earlier = withChildren.filter(({ time }) => time <= table.time);
    const foreignKeys: ForeignKey[] = [];
    for (const key of table.foreignKeys)
      foreignKeys.push(await withPresentParent(primary, key, table, earlier, ddl));
    followed.push(withKeys(table, foreignKeys));
  }
  // Change the recording only after the last query. This function runs again if a failover interrupts it, and
  // must then start from the recorded names.
  tables.splice(0, tables.length, ...followed);
}

function withPresentChild(key: ForeignKey, { time }: DroppedTable, ddl: readonly LoggedDdl[]): ForeignKey {
  const { table: child, nameOf } = traceNames(key.child, time, ddl);
  return { ...key, child, columns: key.columns.map((name) => nameOf(name) ?? name) };
}

/**
 * Returns a dropped table's foreign key with the present names of its parent and the referenced columns.
 * MySQL updates those names on a rename, but could not do so while the table was dropped. `earlier` has the
 * tables that were dropped no later than this one.
 */
async function withPresentParent(
  primary: UndoSession,
  key: ForeignKey,
  { time }: DroppedTable,
  earlier: readonly DroppedTable[],
  ddl: readonly LoggedDdl[],
): Promise<ForeignKey> {
  // If the parent was dropped too, the key must refer to that old table. The key is also looked up by its
  // name, because it may have been recorded with another parent: a table that replaced the dropped one and
  // was then renamed.
  const dropped = earlier.find(
    ({ shape, childKeys }) =>
      isSameTable(shape, key.parent) ||
      childKeys.some((one) => isSameTable(one.child, key.child) && one.name === key.name),
  );
  if (dropped) return { ...key, parent: { schema: dropped.shape.schema, name: dropped.shape.name } };
  const { table: parent, nameOf } = traceNames(key.parent, time, ddl);
  // If another table has the parent's old name, as after an online schema change, that table is the parent
  // now, so the key stays as it is.
  if (!isSameTable(parent, key.parent) && (await readShape(primary, key.parent))) return key;
  return { ...key, parent, parentColumns: key.parentColumns.map((name) => nameOf(name) ?? name) };
}

function withKeys(table: DroppedTable, foreignKeys: readonly ForeignKey[]): DroppedTable {
  let { statement } = table.shape;
  for (const { name, body, isForeignKey } of constraintsOf(table.shape)) {
    const [old, now] = [table.foreignKeys, foreignKeys].map((keys) => keys.find((key) => key.name === name));
    if (isForeignKey && now && JSON.stringify(old) !== JSON.stringify(now))
      statement = statement.replace(body, () => withParent(body, now.parent, now.parentColumns));
  }
  return { ...table, foreignKeys, shape: { ...table.shape, statement } };
}

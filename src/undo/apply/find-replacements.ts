/** Finds what has been created in place of the tables and stored objects that the mistakes have dropped. */
import { hash } from 'node:crypto';
import { quoteTable, type TableName } from '../../mysql/sql/catalog.ts';
import { tableOf } from '../base/classify-mistakes.ts';
import { isSameTable } from '../base/table-shape.ts';
import { followName, type LoggedDdl } from '../base/trace-table.ts';
import type { DroppedTable, Recording } from '../record/recording.ts';

/** A table that was created after the first mistake, by a mistake or under the name of a dropped table. */
export interface Replacement {
  /** Its name before the undo. */
  readonly table: TableName;
  /** The name with which it was created, or by which it has taken the place of an old table. */
  readonly firstName: TableName;
  readonly createdAt: string;
  /** The dropped table whose name this table has or has had, if there is one. */
  readonly replaces: DroppedTable | undefined;
  /** False if somebody has given it another name already, which it then keeps. */
  readonly moves: boolean;
}

/**
 * The maximum length of a name that `asideName` returns. It is below MySQL's 64 characters, because MySQL
 * names a constraint after its table and adds a suffix such as `_ibfk_1`.
 */
const MAX_NAME_LENGTH = 52;

/**
 * Returns the name to which a new table or stored object is renamed, to make room for the old one. `prefix`
 * is `OwnGtids.prefix`, which identifies the undo.
 */
export function asideName(prefix: string, name: string): string {
  const whole = `${prefix}new_${name}`;
  if ([...whole].length <= MAX_NAME_LENGTH) return whole;
  return `${[...whole].slice(0, MAX_NAME_LENGTH - 9).join('')}_${hash('sha256', name, 'hex').slice(0, 8)}`;
}

/**
 * Returns the replacements that may exist according to the DDL in the binary log. The caller must check which
 * of them the primary has.
 */
export function findReplacements(
  { tables, creations }: Pick<Recording, 'tables' | 'creations'>,
  ddl: readonly LoggedDdl[],
): Replacement[] {
  const droppedAs = (table: TableName): DroppedTable | undefined =>
    tables.find(({ shape }) => isSameTable(shape, table));
  const mistakes = ddl.filter(({ isMistake }) => isMistake);
  const found = new Map<string, Replacement>();
  const namings = ddl.flatMap(({ gtid, time, changes }) =>
    changes.flatMap((change) => {
      const name = change.verb === 'CREATE TABLE' ? change : change.renamedTo;
      return name ? { gtid, time, created: tableOf(name) } : [];
    }),
  );
  for (const { gtid, time, created } of namings) {
    const dropped = droppedAs(created);
    const isNew = creations.has(gtid) || (dropped && dropped.time < time);
    const table = isNew ? followName(created, time, ddl) : undefined;
    if (!table || found.has(quoteTable(table))) continue;
    const afterMistakes = creations.has(gtid) ? followName(created, time, mistakes) : undefined;
    const moves = [afterMistakes, droppedAs(table)?.shape].some((name) => name && isSameTable(name, table));
    found.set(quoteTable(table), {
      table,
      firstName: created,
      createdAt: time,
      replaces: droppedAs(table) ?? dropped,
      moves,
    });
  }
  // Whatever has the name of a dropped table must move, even if the log does not show how it has got it.
  for (const dropped of tables) {
    const table = { schema: dropped.shape.schema, name: dropped.shape.name };
    if (!found.has(quoteTable(table)))
      found.set(quoteTable(table), {
        table,
        firstName: table,
        createdAt: dropped.time,
        replaces: dropped,
        moves: true,
      });
  }
  return [...found.values()];
}

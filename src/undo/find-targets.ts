/** Matches the recorded tables with those on the primary, and refuses what has changed too much since. */
import type { HistoryEntry } from '../api/history.ts';
import { quoteTable, shownTable, type TableName } from '../mysql/sql/catalog.ts';
import { QUOTED_NAME, unquoted } from '../mysql/sql/lexer.ts';
import { itemsOf } from '../mysql/sql/parse-show-create-table.ts';
import { quoteText, shownName } from '../mysql/sql/quote.ts';
import { textOf } from '../seed/copy/raw-bytes-session.ts';
import type { Definitions } from './apply/definitions.ts';
import { assertNotReplaced } from './base/classify-mistakes.ts';
import { CannotUndo, type UndoSession } from './base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  readForeignKeys,
  readShape,
  type TableShape,
} from './base/table-shape.ts';
import type { UndoTarget } from './merge/working-tables.ts';
import { ownerOf } from './record/record-ddl.ts';
import type { DroppedTable, Recording } from './record/recording.ts';

/** `laterDdl` has the DDL since the first mistake that is neither a mistake nor part of this undo. */
export async function findTargets(
  primary: UndoSession,
  recording: Recording,
  definitions: Definitions,
  laterDdl: readonly HistoryEntry[],
): Promise<UndoTarget[]> {
  await assertSameOwners(primary, recording);
  await definitions.findPresentDatabases(primary);
  const targets: UndoTarget[] = [];
  for (const steps of Map.groupBy(recording.rows, ({ before }) => quoteTable(before.shape)).values()) {
    const [first] = steps;
    if (!first) continue;
    const table = first.before.shape;
    const dropped = recording.tables.find(({ shape }) => isSameTable(shape, table));
    assertNotReplaced(table, first.time, laterDdl, dropped && steps.at(-1)?.time);
    const location = (): TableName | undefined => definitions.locationOf(table);
    if (dropped && location() !== table) await assertCanRecreate(primary, recording, dropped);
    const present = location();
    const shape = present ? await readShape(primary, present) : dropped?.shape;
    if (shape?.engine !== 'InnoDB')
      throw new CannotUndo(`${shownTable(table)} is gone, or is no longer an InnoDB table`);
    const columns = recording.columns.filter((one) => isSameTable(one.table, table));
    const missing = columns
      .filter(({ column }) => columnsNamed(shape, [column.name]).length === 0)
      .toReversed();
    targets.push({
      shape: { ...missing.reduce(withColumn, shape), name: table.name },
      location,
      absentColumns: () =>
        missing.filter((one) => !definitions.isCreated(one)).map(({ column }) => column.name),
      isRecreated:
        dropped !== undefined ||
        (columns.length > 0 &&
          steps.every(({ before, after }) => before.shape.columns.length > after.shape.columns.length)),
    });
  }
  return targets;
}

/** Data that a tenant has dropped must not come back into a database that another one has now. */
async function assertSameOwners(primary: UndoSession, { owners }: Recording): Promise<void> {
  for (const [database, owner] of owners)
    if ((await ownerOf(primary, database)) !== owner)
      throw new CannotUndo(
        `the database ${shownName(database)} does not belong to the same tenant as at the mistake`,
      );
}

function withColumn(shape: TableShape, { column, predecessors }: Recording['columns'][number]): TableShape {
  const previous = predecessors.findLast((name) => shape.columns.some((one) => one.name === name));
  const place = shape.columns.findIndex(({ name }) => name === previous) + 1;
  return { ...shape, columns: shape.columns.toSpliced(place, 0, column) };
}

async function assertCanRecreate(
  primary: UndoSession,
  { databases }: Recording,
  { shape, triggers }: DroppedTable,
): Promise<void> {
  const schema = quoteText(shape.schema);
  const exists = async (view: string, condition: string): Promise<boolean> =>
    (await primary.number(`SELECT COUNT(*) FROM information_schema.${view} WHERE ${condition}`)) > 0;
  if (await exists('TABLES', `TABLE_SCHEMA = ${schema} AND TABLE_NAME = ${quoteText(shape.name)}`))
    throw new CannotUndo(
      `${shownTable(shape)} has been created again. Rename that table to make room, and run the same command`,
    );
  if (
    !databases.some(({ name }) => name === shape.schema) &&
    !(await exists('SCHEMATA', `SCHEMA_NAME = ${schema}`))
  )
    throw new CannotUndo(`the database of ${shownTable(shape)} has been dropped since`);
  const isElsewhere = (column: string): string => `${column} NOT LIKE '\\\\_undo\\\\_%'`;
  for (const { name } of triggers)
    if (
      await exists(
        'TRIGGERS',
        `TRIGGER_SCHEMA = ${schema} AND TRIGGER_NAME = ${quoteText(name)} AND ${isElsewhere('EVENT_OBJECT_TABLE')}`,
      )
    )
      throw new CannotUndo(`another table has a trigger ${shownName(name)} now, as ${shownTable(shape)} had`);
  const isConstraint = `CONSTRAINT_SCHEMA = ${schema} AND CONSTRAINT_TYPE IN ('FOREIGN KEY', 'CHECK') AND ${isElsewhere('TABLE_NAME')}`;
  for (const name of itemsOf(shape.statement)
    .flatMap((item) => CONSTRAINT.exec(textOf(item))?.[1] ?? [])
    .map(unquoted))
    if (await exists('TABLE_CONSTRAINTS', `${isConstraint} AND CONSTRAINT_NAME = ${quoteText(name)}`))
      throw new CannotUndo(
        `another table has a constraint ${shownName(name)} now, as ${shownTable(shape)} had`,
      );
}

const CONSTRAINT = new RegExp(`^CONSTRAINT (${QUOTED_NAME})`);

/** Returns the foreign keys from and to the targets, as they will be once all tables are back. */
export async function foreignKeysOf(
  primary: UndoSession,
  { tables }: Recording,
  targets: readonly UndoTarget[],
): Promise<ForeignKey[]> {
  const recreated = targets.filter(({ shape }) =>
    tables.some((dropped) => isSameTable(dropped.shape, shape)),
  );
  const isRecreated = (table: TableName): boolean =>
    recreated.some(({ shape, location }) => isSameTable(location() ?? shape, table));
  const present = (await readForeignKeys(primary)).filter(({ child }) => !isRecreated(child));
  return [...present, ...tables.flatMap(({ foreignKeys }) => foreignKeys)].filter(({ child, parent }) =>
    targets.some(({ shape }) => isSameTable(shape, child) || isSameTable(shape, parent)),
  );
}

/** Records what TRUNCATE and the DROP statements are about to remove: definitions and rows. */
import { isMissing, OWNERS } from '../../mysql/accounts/tenant-owners-table.ts';
import { EVENT_FINGERPRINT, EVENT_RECORD, FIND_EVENT_RECORD } from '../../mysql/enabled-events-table-sql.ts';
import { listTables, quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { QUOTED_NAME } from '../../mysql/sql/lexer.ts';
import { autoIncrementOf, itemsOf } from '../../mysql/sql/parse-show-create-table.ts';
import { quoteName, quoteText } from '../../mysql/sql/quote.ts';
import { exactFloatDefaults } from '../../seed/copy/copy-table-definitions.ts';
import { bytesOf, textOf } from '../../seed/copy/raw-bytes-session.ts';
import { readStoredObjectsIn } from '../../seed/copy/read-stored-objects.ts';
import { of } from '../base/column-sql.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';
import {
  columnsNamed,
  hasKeyword,
  isComputed,
  isSameTable,
  lineWithout,
  namesOf,
  readForeignKeys,
  readShape,
  type ShapedColumn,
  type TableShape,
} from '../base/table-shape.ts';
import { type Completion, recordAllRows, type Step } from './record-rows.ts';
import type { Recording } from './recording.ts';

type Recorder = (recording: Recording, step: Step, tables: readonly TableName[]) => Promise<Completion[]>;

/** Returns the namespace of the tenant that owns a database, or '' if none does. */
export async function ownerOf(db: UndoSession, database: string): Promise<string> {
  const rows = await db
    .run(
      `SELECT namespace FROM ${OWNERS} WHERE kind = 'database' AND name = CONVERT(${quoteText(database)} USING ascii)`,
    )
    .catch((error: unknown) => (isMissing(error) ? [] : Promise.reject(error)));
  return rows[0]?.[0] ?? '';
}

/** Leaves out the excluded tables, and those that DROP TABLE IF EXISTS names in vain. */
async function shapesOf(recording: Recording, tables: readonly TableName[]): Promise<TableShape[]> {
  const shapes: TableShape[] = [];
  for (const table of tables) {
    const shape = await readShape(recording.workspace.db, table);
    if (shape && !recording.isExcluded(shape)) shapes.push(shape);
  }
  return shapes;
}

const truncate: Recorder = async (recording, step, tables) => {
  const [shape] = await shapesOf(recording, tables);
  if (!shape) return [];
  // The rows raise the counter again, but not past the IDs of rows that had been deleted.
  const counter = autoIncrementOf(shape.statement);
  const column = shape.columns.find((one) => hasKeyword(one, 'AUTO_INCREMENT'));
  const table = quoteTable(shape);
  const isAhead = column && `SELECT ${counter} > IFNULL(MAX(${of('', column)}), 0) + 1 FROM ${table}`;
  if (counter && isAhead && (await recording.workspace.db.number(isAhead)))
    recording.statements.push(
      `ALTER TABLE ${table} AUTO_INCREMENT = ${counter}; -- unless it is higher by now`,
    );
  return [await recordAllRows(recording, step, shape)];
};

const dropTables: Recorder = async (recording, step, tables) => {
  const { db } = recording.workspace;
  const foreignKeys = await readForeignKeys(db);
  const completions: Completion[] = [];
  for (const shape of await shapesOf(recording, tables)) {
    const definitions = { databases: [], tables: [{ ...shape, created: '' }], renames: '' };
    const prefix = bytesOf(`ALTER TABLE ${quoteTable(shape)} `);
    recording.tables.push({
      shape,
      foreignKeys: foreignKeys.filter(({ child }) => isSameTable(child, shape)),
      exactDefaults: (await exactFloatDefaults(db, definitions)).map((one) => one.slice(prefix.length)),
      triggers: await readStoredObjectsIn(db, shape.schema, shape.name),
    });
    recording.owners.set(shape.schema, await ownerOf(db, shape.schema));
    completions.push(await recordAllRows(recording, step, shape));
  }
  return completions;
};

/**
 * A replica stores every event as disabled, so the restored copy mostly knows them from the agent's record.
 */
async function enabledEventsIn(db: UndoSession, database: string): Promise<string[]> {
  const hasRecord = (await db.run(FIND_EVENT_RECORD)).length > 0;
  const isRecorded = hasRecord
    ? `${EVENT_FINGERPRINT} IN (SELECT fingerprint FROM ${EVENT_RECORD})`
    : 'FALSE';
  const rows = await db.run(
    `SELECT EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ${quoteText(database)} AND (STATUS = 'ENABLED' OR ${isRecorded})`,
  );
  return rows.map(([name]) => String(name));
}

const dropDatabase: Recorder = async (recording, step, [{ schema } = { schema: '' }]) => {
  const { db } = recording.workspace;
  const [[name] = []] = await db.run(
    `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${quoteText(schema)}`,
  );
  if (!name) return [];
  const [[, statement] = []] = await db.queryBytes(`SHOW CREATE DATABASE ${quoteName(name)}`);
  recording.databases.push({ name, statement: statement ?? '' });
  recording.owners.set(name, await ownerOf(db, name));
  const objects = (await readStoredObjectsIn(db, name)).filter(({ kind }) => kind !== 'TRIGGER');
  recording.objects.push(...objects);
  const enabled = await enabledEventsIn(db, name);
  for (const one of objects)
    if (one.kind === 'EVENT' && enabled.includes(one.name)) recording.enabledEvents.add(one);
  return dropTables(recording, step, await listTables(db, { schema: name }));
};

const dropColumns: Recorder = async (recording, step, tables) => {
  const [shape] = await shapesOf(recording, tables);
  if (!shape) return [];
  const shapeAfter = async (): Promise<TableShape> => {
    const after = await readShape(recording.workspace.db, shape);
    if (!after || `${namesOf(after.key)}` !== `${namesOf(shape.key)}`)
      throw new CannotUndo(`the mistake has changed the primary key of ${shownTable(shape)}`);
    for (const [place, column] of shape.columns.entries())
      if (!column.generated && columnsNamed(after, [column.name]).length === 0) {
        const predecessors = namesOf(shape.columns.slice(0, place));
        recording.columns.push({ table: shape, column: withoutConstraints(column), predecessors });
      }
    recording.statements.push(...restOfDefinition(shape, after));
    return after;
  };
  return [await recordAllRows(recording, step, shape, shapeAfter)];
};

/**
 * Returns a column as it can be added to a table in use. It keeps a constant default, which the rows that
 * were inserted since would have had.
 */
function withoutConstraints(column: ShapedColumn): ShapedColumn {
  const { name, definition, collation } = column;
  const bare = bytesOf(`${quoteName(name)} ${definition}${collation ? ` COLLATE ${collation}` : ''} NULL`);
  return { ...column, line: isComputed(column) ? bare : lineWithout(column.line, 'NOT(?= NULL)') };
}

/** Returns the statement that gives the table back what the undo does not: constraints, indexes and so on. */
function restOfDefinition(before: TableShape, after: TableShape): string[] {
  const [old, left] = [before, after].map(({ statement, columns }) =>
    itemsOf(statement).slice(columns.length),
  );
  const lost = before.columns.filter(({ name }) => columnsNamed(after, [name]).length === 0);
  const indexName = new RegExp(`KEY (${QUOTED_NAME})`);
  const clauses = [
    ...lost.flatMap((column) => {
      if (column.generated) return [`ADD COLUMN ${column.line}`];
      return withoutConstraints(column).line === column.line ? [] : [`MODIFY COLUMN ${column.line}`];
    }),
    // An index that had further columns still exists, without the dropped one.
    ...(left ?? [])
      .filter((item) => !old?.includes(item))
      .map((item) => `DROP INDEX ${indexName.exec(item)?.[1]}`),
    ...(old ?? []).filter((item) => !left?.includes(item)).map((item) => `ADD ${item}`),
  ];
  return clauses.length > 0 ? [`ALTER TABLE ${quoteTable(before)} ${textOf(clauses.join(', '))};`] : [];
}

export const DDL_RECORDERS = { truncate, dropTables, dropDatabase, dropColumns } as const;

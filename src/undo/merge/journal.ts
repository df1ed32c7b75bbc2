/**
 * Lists the rows that the mistakes have changed, in the table `changes` of the workspace. Their values are
 * converted to the types that their columns have now.
 */
import { shownTable } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { any, copyOf, isSame, isScalar, listOf, loggedBytes, of } from '../base/column-sql.ts';
import { CannotUndo } from '../base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  namesOf,
  plainColumns,
  type ShapedColumn,
} from '../base/table-shape.ts';
import { ID, ROW, type Workspace } from '../base/workspace.ts';
import type { RecordedRows, Recording, RowCopies } from '../record/recording.ts';
import { createWorkingTables, rowsInBatch, type UndoTarget, type WorkingTables } from './working-tables.ts';

/** What reverting a row takes. */
export type ChangeKind = 'putBack' | 'remove' | 'change';

/** The changes that one step has made to one table. */
export interface TableStep {
  readonly step: number;
  readonly table: WorkingTables;
  /** The live columns that existed at the time, and those of them that an update has changed. */
  readonly columns: readonly ShapedColumn[];
  readonly changed: readonly ShapedColumn[];
  readonly kinds: ReadonlySet<string>;
}

export interface Journal {
  readonly workspace: Workspace;
  readonly tables: readonly WorkingTables[];
  readonly foreignKeys: readonly ForeignKey[];
  /** The steps, newest first. */
  readonly steps: readonly (readonly TableStep[])[];
}

/**
 * `state` is `reverted` if the merge has changed the row, `done` if there was nothing to change, and
 * `blocked` if a conflict leaves it as it is. `columns` lists the conflicting columns by their place.
 */
const CHANGES = `CREATE TABLE changes (${ID} BIGINT PRIMARY KEY, step INT, tbl INT, kind ENUM('putBack', 'remove', 'change'),
  bytes BIGINT, part INT DEFAULT 1, ${ROW} BIGINT, state ENUM('done', 'reverted', 'blocked'), conflict VARCHAR(16), columns TEXT,
  KEY (tbl, step), KEY (part, tbl, step))`;

/** The bytes that Group Replication adds to a transaction for each unique key of a row image. */
const WRITE_SET_BYTES = 8;

export async function writeJournal(
  { workspace, rows }: Recording,
  targets: readonly UndoTarget[],
  foreignKeys: readonly ForeignKey[],
): Promise<Journal> {
  await workspace.db.run(CHANGES);
  const tables: WorkingTables[] = [];
  const tableSteps: TableStep[] = [];
  for (const target of targets) {
    workspace.say(`listing the changed rows of ${shownTable(target.shape)}`);
    const table = await createWorkingTables(workspace, target, tables.length, foreignKeys);
    tables.push(table);
    const own = rows.filter(({ before }) => isSameTable(before.shape, target.shape));
    for (const [recorded, ...more] of Map.groupBy(own, ({ step }) => step).values())
      if (recorded) tableSteps.push(await listChanges(workspace, table, recorded, more));
    table.batchRows = rowsInBatch(
      target.shape,
      await workspace.db.number(`SELECT MAX(bytes) FROM changes WHERE tbl = ${table.number}`),
    );
  }
  for (const table of new Set(rows.flatMap(({ before, after }) => [before.table, after.table])))
    await workspace.db.run(`DROP TABLE ${table}`);
  const steps = Map.groupBy(
    tableSteps.filter(({ kinds }) => kinds.size > 0).sort((a, b) => b.step - a.step),
    ({ step }) => step,
  );
  return { workspace, tables, foreignKeys, steps: [...steps.values()] };
}

/** `more` has further ranges of IDs of the same step. */
async function listChanges(
  workspace: Workspace,
  table: WorkingTables,
  recorded: RecordedRows,
  more: readonly RecordedRows[],
): Promise<TableStep> {
  const { db } = workspace;
  const { shape, before, after } = table;
  const { step } = recorded;
  if (
    `${columnsNamed(shape, namesOf(recorded.before.shape.key)).map(({ name }) => name)}` !==
    `${namesOf(shape.key)}`
  )
    throw new CannotUndo(`the primary key of ${shownTable(shape)} has changed since the mistake`);
  const range = any(
    [recorded, ...more].map(({ firstId, lastId }) => `${ID} BETWEEN ${firstId} AND ${lastId}`),
  );
  await convert(workspace, recorded.before, table, before, range);
  await convert(workspace, recorded.after, table, after, range);
  const columns = plainColumns({
    columns: columnsNamed(shape, namesOf(plainColumns(recorded.before.shape))),
  });
  const pairs = `${before} AS b JOIN ${after} AS a USING (${ID}) WHERE ${range}`;
  const differences = columns.map((column) => `NOT ${isSame('b', 'a', column)}`);
  const [differs = []] = await db.run(`SELECT ${differences.map((one) => `MAX(${one})`)} FROM ${pairs}`);
  const bytes = (alias: string): string =>
    `${loggedBytes(alias, shape.columns)} + ${Math.ceil(shape.columns.length / 8) + WRITE_SET_BYTES * shape.uniques.length}`;
  const only = (own: string, other: string): string =>
    `${own} AS t WHERE ${range} AND NOT EXISTS (SELECT 1 FROM ${other} AS o WHERE o.${ID} = t.${ID})`;
  const kinds = new Set<ChangeKind>();
  for (const [kind, size, from] of [
    [
      'change',
      `${bytes('b')} + ${bytes('a')}`,
      `${pairs} AND ${any(differences.filter((_, at) => differs[at] === '1'))}`,
    ],
    ['putBack', bytes('t'), only(before, after)],
    ['remove', bytes('t'), only(after, before)],
  ] as const) {
    const insert = `INSERT INTO changes (${ID}, step, tbl, kind, bytes) SELECT ${ID}, ${step}, ${table.number}, '${kind}', ${size}`;
    if (await db.change(`${insert} FROM ${from}`)) kinds.add(kind);
  }
  return { step, table, columns, changed: columns.filter((_, at) => differs[at] === '1'), kinds };
}

/**
 * Copies recorded rows into the live columns. Throws CannotUndo if a later ALTER TABLE makes that inexact.
 */
async function convert(
  { db }: Workspace,
  recorded: RowCopies,
  { shape }: WorkingTables,
  into: string,
  range: string,
): Promise<void> {
  const pairs = plainColumns(recorded.shape).flatMap((old) =>
    plainColumns({ columns: columnsNamed(shape, [old.name]) }).map((now) => ({ old, now })),
  );
  const values = pairs.map(({ old, now }) =>
    old.definition === now.definition ? copyOf('', old) : of('', old),
  );
  await db.run(
    `INSERT INTO ${into} (${ID}, ${listOf(
      '',
      pairs.map(({ now }) => now),
    )}) SELECT ${ID}, ${values} FROM ${recorded.table} WHERE ${range}`,
  );
  // A generated value comes out differently if it depends on the writer's time zone or another setting.
  const generated = recorded.shape.columns.flatMap((old) =>
    shape.columns
      .filter(({ line }) => old.generated === 'stored' && line === old.line)
      .map((now) => ({ old, now })),
  );
  for (const { old, now } of [...pairs.filter((pair) => pair.old.line !== pair.now.line), ...generated]) {
    const lost = `SELECT 1 FROM ${recorded.table} AS o JOIN ${into} AS n USING (${ID}) WHERE ${range} AND NOT (${isConvertedExactly(old, now)}) LIMIT 1`;
    if (await db.number(lost))
      throw new CannotUndo(
        `the column ${quoteName(now.name)} of ${shownTable(shape)} ${now.generated ? 'depends on the settings of the session that wrote it' : 'has been altered since, and cannot hold all old values unchanged'}`,
      );
  }
}

/** Returns the condition that the row `n` has the value that the row `o` had in another type. */
function isConvertedExactly(old: ShapedColumn, now: ShapedColumn): string {
  if (old.definition === now.definition && old.charset === now.charset) return isSame('o', 'n', old);
  const comparable = (value: string): string => {
    if (isScalar(old) && isScalar(now)) return value;
    return `CAST(${old.charset || now.charset ? `CONVERT(${value} USING utf8mb4)` : value} AS BINARY)`;
  };
  return `${comparable(of('o', old))} <=> ${comparable(of('n', now))}`;
}

/**
 * Records the rows that a step changes, by copying them before and after the step is replayed on the restored
 * copy of the data. A step is one mistaken DDL statement, or mistaken row changes that follow each other in
 * the log.
 */
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import { asCreated } from '../../mysql/copy/create-stored-objects.ts';
import { readStoredObjectsIn } from '../../mysql/copy/read-stored-objects.ts';
import { quoteTable } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { matches, of } from '../base/column-sql.ts';
import { hasKeyword, type TableShape } from '../base/table-shape.ts';
import { ID, WORKSPACE } from '../base/workspace.ts';
import { mayChangeKey, TouchedRowFinder, type TouchedRows } from './find-touched-rows.ts';
import type { RecordedRows, Recording } from './recording.ts';

export type Step = Pick<RecordedRows, 'step' | 'time'>;
/** A function that records the rows as they are after a step. Call it once the step has been replayed. */
export type Completion = () => Promise<void>;

/**
 * The value that a row which the step has inserted gets in the column that `markRows` adds. The existing rows
 * have their ID there, or 0 if the step cannot change them.
 */
const INSERTED = -1;

/** Records the rows that these events and their cascades are about to change. */
export async function recordRowChanges(
  recording: Recording,
  step: Step,
  events: AsyncIterable<RowEvent>,
): Promise<Completion[]> {
  const completions: Completion[] = [];
  for (const touched of await new TouchedRowFinder(recording, await recording.foreignKeys()).find(events)) {
    if (!recording.isLeftOut(touched.shape))
      completions.push(await recordTouchedRows(recording, step, touched));
    await recording.workspace.db.run(`DROP TABLE ${touched.keys}`);
  }
  return completions;
}

async function recordTouchedRows(
  recording: Recording,
  step: Step,
  touched: TouchedRows,
): Promise<Completion> {
  const { db } = recording.workspace;
  const { shape, keys } = touched;
  const table = `${quoteTable(shape)} AS t`;
  const [before, after] = [
    await recording.copiesFor('before', shape),
    await recording.copiesFor('after', shape),
  ];
  const numbered = await recording.numberRows(shape, `${keys} AS t`);
  const { ids, byKey, firstId, lastId } = numbered;
  const range = { ...step, before, after, firstId, lastId };
  await recording.copyRows(before, `i.${ID}`, byKey);
  await recording.recordOrphans(before, numbered);
  if (mayChangeKey(touched)) await markRows(recording, shape, byKey);
  return async () => {
    recording.rows.push(range);
    if (!mayChangeKey(touched)) await recording.copyRows(after, `i.${ID}`, byKey);
    else {
      await recording.copyRows(after, `t.${ID}`, `${table} WHERE t.${ID} > 0`);
      // If the step has deleted a row and inserted one with the same key, as REPLACE does, the inserted row
      // gets the deleted row's ID. The two then count as one updated row.
      const isFree = `NOT EXISTS (SELECT 1 FROM ${after.table} AS a WHERE a.${ID} = i.${ID})`;
      await recording.copyRows(after, `i.${ID}`, `${byKey} WHERE t.${ID} = ${INSERTED} AND ${isFree}`);
      const isCopied = `EXISTS (SELECT 1 FROM ${ids} AS i JOIN ${after.table} AS a USING (${ID})
        WHERE ${matches('i', shape.key, 't')} AND ${matches('a', shape.key, 't')})`;
      const rest = await recording.numberRows(
        shape,
        `${table} WHERE t.${ID} = ${INSERTED} AND NOT ${isCopied}`,
      );
      await recording.copyRows(after, `i.${ID}`, rest.byKey);
      recording.rows.push({ ...range, firstId: rest.firstId, lastId: rest.lastId });
      await db.run(`DROP TABLE ${rest.ids}`);
      await db.run(`ALTER TABLE ${quoteTable(shape)} DROP COLUMN ${ID}`);
    }
    await db.run(`DROP TABLE ${ids}`);
  };
}

/**
 * Writes each touched row's ID into a new last column of the restored table. Row events and cascades leave
 * that column alone, so it identifies a row whose key changes.
 */
async function markRows({ workspace: { db } }: Recording, shape: TableShape, byKey: string): Promise<void> {
  const table = quoteTable(shape);
  await db.run(`ALTER TABLE ${table} ADD COLUMN ${ID} BIGINT NOT NULL DEFAULT 0`);
  // The UPDATE that writes the IDs must change nothing else. So the triggers are dropped while it runs, and
  // each column with ON UPDATE CURRENT_TIMESTAMP is assigned its own value.
  const triggers = await readStoredObjectsIn(db, shape.schema, shape.name);
  for (const trigger of triggers) await db.run(`DROP TRIGGER ${quoteTable(trigger)}`);
  const kept = shape.columns.filter((column) => hasKeyword(column, 'ON UPDATE'));
  await db.run(
    `UPDATE ${byKey} SET ${[`t.${ID} = i.${ID}`, ...kept.map((one) => `${of('t', one)} = ${of('t', one)}`)].join(', ')}`,
  );
  await db.run(`USE ${quoteName(shape.schema)}`);
  for (const trigger of triggers) await asCreated(db, trigger, (statement) => db.execute(statement));
  await db.run(`USE ${WORKSPACE}`);
  await db.run(`ALTER TABLE ${table} ALTER COLUMN ${ID} SET DEFAULT ${INSERTED}`);
}

/** Records every row of a table. `shapeAfter` returns its shape after the step, if it keeps its rows. */
export async function recordAllRows(
  recording: Recording,
  step: Step,
  shape: TableShape,
  shapeAfter?: () => Promise<TableShape>,
): Promise<Completion> {
  const before = await recording.copiesFor('before', shape);
  const empty = await recording.copiesFor('after', shape);
  const numbered = await recording.numberRows(shape, `${quoteTable(shape)} AS t`);
  const { ids, byKey, firstId, lastId } = numbered;
  await recording.copyRows(before, `i.${ID}`, byKey);
  await recording.recordOrphans(before, numbered);
  return async () => {
    const after = shapeAfter ? await recording.copiesFor('after', await shapeAfter()) : empty;
    if (shapeAfter) await recording.copyRows(after, `i.${ID}`, byKey);
    recording.rows.push({ ...step, before, after, firstId, lastId });
    await recording.workspace.db.run(`DROP TABLE ${ids}`);
  };
}

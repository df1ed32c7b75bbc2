/**
 * Decides whether the binary log describes mistakes in full, so that an undo needs no restore. Each function
 * returns the reason for a restore as a clause, or undefined. This file does no I/O.
 */
import { TYPE_AT } from '../../mysql/binlog/event-format.ts';
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import { PARTIAL_UPDATE, type RowChange } from '../../mysql/binlog/row-images.ts';
import { shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { describeChange, type Mistake, tableOf } from '../base/classify-mistakes.ts';
import { columnsNamed, type ForeignKey, isSameTable, namesOf, type TableShape } from '../base/table-shape.ts';
import { isAbout, type LoggedDdl } from '../base/trace-table.ts';
import { changedAmong } from './find-touched-rows.ts';

/** Matches the verbs and alterations that can remove a foreign key. */
const REMOVES_KEY = /^DROP (TABLE|DATABASE|FOREIGN KEY|CONSTRAINT)$|^OTHER$/;
/**
 * Matches the verbs that cannot change the columns or the primary key of an existing table. CREATE TABLE is
 * among them because it is logged with IF NOT EXISTS even if the table exists.
 */
const KEEPS_COLUMNS = /^CREATE (TABLE|INDEX)$/;

const mayCascade = ({ name, child }: ForeignKey, table: TableName): string =>
  `the log does not say what a change of ${shownTable(table)} has done to ${shownTable(child)} through the foreign key ${shownName(name)}`;

/**
 * Returns the reason for a restore if one shows without reading any row: in the kinds and tables of the
 * mistakes, in the DDL since, or in `foreignKeys`, which are those of the primary.
 */
export function needInSummaries(
  mistakes: readonly Mistake[],
  ddl: readonly LoggedDdl[],
  foreignKeys: readonly ForeignKey[],
): string | undefined {
  const statement = mistakes.find(({ kind }) => kind !== 'rows');
  if (statement?.changes[0])
    return `the log does not have what ${describeChange(statement.changes[0])} in ${statement.gtid} has removed`;
  const changes = mistakes.flatMap((mistake) => mistake.changes);
  const tables = [
    ...new Map(changes.map((change) => [shownTable(tableOf(change)), tableOf(change)])).values(),
  ];
  const isOnlyInserts = changes.every(({ kind }) => kind === 'insert');
  for (const { gtid, changes: later } of ddl)
    for (const change of later) {
      const { verb = '', alterations = [] } = change;
      const table = KEEPS_COLUMNS.test(verb) ? undefined : tables.find((one) => isAbout(change, one));
      if (table) return `${describeChange(change)} in ${gtid} has changed ${shownTable(table)} since`;
      if (!isOnlyInserts && [verb, ...alterations].some((one) => REMOVES_KEY.test(one)))
        return `${describeChange(change)} in ${gtid} may have removed a foreign key through which the mistake has cascaded`;
    }
  const deleting = changes.filter(({ kind }) => kind === 'delete').map(tableOf);
  const cascading = foreignKeys.find(
    ({ parent, followsDelete }) => followsDelete && deleting.some((one) => isSameTable(one, parent)),
  );
  return cascading && mayCascade(cascading, cascading.parent);
}

export type RowTest = (event: RowEvent, row: RowChange) => string | undefined;

/**
 * Returns a function that checks each logged row of a table for a reason to restore. A table that the user
 * has excluded is checked only for changes that may have cascaded into other tables.
 */
export function needInRowsOf(
  shape: TableShape,
  foreignKeys: readonly ForeignKey[],
  isExcluded: boolean,
): RowTest {
  const placesOf = (names: readonly string[]): number[] =>
    columnsNamed(shape, names).map((column) => shape.columns.indexOf(column));
  const key = placesOf(namesOf(shape.key));
  const cascading = foreignKeys
    .filter(({ parent, followsUpdate }) => followsUpdate && isSameTable(parent, shape))
    .map((foreignKey) => ({ foreignKey, places: placesOf(foreignKey.parentColumns) }));
  return ({ map, event }, row) => {
    if (map.columns.length !== shape.columns.length)
      return `the log has other columns for ${shownTable(shape)} than the table has`;
    const reached = cascading.find(({ places }) => changedAmong(places, row).length > 0);
    if (reached) return mayCascade(reached.foreignKey, shape);
    if (isExcluded) return undefined;
    if (
      event[TYPE_AT] === PARTIAL_UPDATE ||
      row.before?.includes(undefined) ||
      row.after?.includes(undefined)
    )
      return `the log has only some of the values of ${shownTable(shape)}, because of binlog_row_image or binlog_row_value_options`;
    return changedAmong(key, row).length > 0
      ? `the mistake has changed primary keys of ${shownTable(shape)}`
      : undefined;
  };
}

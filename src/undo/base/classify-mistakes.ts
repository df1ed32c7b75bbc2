/** Decides from the summaries in the binary log how each mistake is undone, or why it cannot be. */
import type { Change, HistoryEntry } from '../../api/history.ts';
import { type MistakeKind, mistakeKindOf, ownChanges } from '../../api/mistake-kind.ts';
import type { UndoTable } from '../../api/undo.ts';
import { quoteTable, SYSTEM_SCHEMAS, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { CannotUndo } from './session.ts';

export interface Mistake {
  readonly gtid: string;
  readonly time: string;
  readonly kind: MistakeKind;
  /** The tables that it names. For DROP DATABASE, the one entry has an empty name. */
  readonly tables: readonly TableName[];
}

const tableOf = ({ database = '', table = '' }: Partial<UndoTable>): TableName => ({
  schema: database,
  name: table,
});

const describe = ({ verb = 'a change of an unknown kind', alterations }: Change): string =>
  alterations ? `${verb} with ${alterations.join(', ')}` : verb;

/** Throws CannotUndo if the transaction is of a kind that cannot be undone. */
export function classify({ gtid, time, changes, isAmbiguous }: HistoryEntry): Mistake {
  if (isAmbiguous) throw new CannotUndo(`${gtid} may name two transactions, or is not in the present data`);
  const [first] = changes;
  const own = ownChanges(changes);
  const unknown = own.find((change) => !mistakeKindOf(change));
  if (unknown)
    throw new CannotUndo(
      `${gtid} has ${describe(unknown)}. Only row changes in row format, TRUNCATE, DROP TABLE, DROP DATABASE, DROP COLUMN and renames can be undone`,
    );
  const tables = own.map(tableOf);
  const system = tables.find(({ schema }) => SYSTEM_SCHEMAS.includes(schema));
  if (system)
    throw new CannotUndo(`${gtid} changes ${shownTable(system)}, which belongs to MySQL or the operator`);
  return { gtid, time, tables, kind: (first && mistakeKindOf(first)) ?? 'rows' };
}

/** Returns the statement that reverses a transaction of the kind `rename`. */
export function reverseOfRename({ changes }: HistoryEntry): string {
  const [first] = changes;
  if (first?.verb !== 'ALTER TABLE') {
    const pairs = changes.flatMap((change) =>
      change.renamedTo ? [`${quoteTable(tableOf(change.renamedTo))} TO ${quoteTable(tableOf(change))}`] : [],
    );
    return `RENAME TABLE ${pairs.toReversed().join(', ')};`;
  }
  const { renamedTo, renamedColumns = [] } = first;
  const clauses = [
    ...renamedColumns.map(({ from, to }) => `RENAME COLUMN ${quoteName(to)} TO ${quoteName(from)}`),
    ...(renamedTo ? [`RENAME TO ${quoteTable(tableOf(first))}`] : []),
  ];
  return `ALTER TABLE ${quoteTable(tableOf(renamedTo ?? first))} ${clauses.join(', ')};`;
}

/** Matches the verbs and alterations after which a table's name may stand for other rows. */
const REPLACES_ROWS =
  /^(CREATE|DROP|RENAME|TRUNCATE) TABLE$|^DROP DATABASE$|^(RENAME TO|OTHER)$|^(DROP|TRUNCATE|EXCHANGE) PARTITION$|^(IMPORT|DISCARD) /;

const isAbout = ({ database, table, verb }: Change, { schema, name }: TableName): boolean =>
  database?.toLowerCase() === schema.toLowerCase() &&
  (verb === 'DROP DATABASE' || table?.toLowerCase() === name.toLowerCase());

/**
 * Throws CannotUndo if other DDL between two times has given the table's name, or that of a column, to other
 * data. `ddl` has the statements that are neither mistakes nor part of this undo.
 */
export function assertNotReplaced(
  table: TableName,
  since: string,
  ddl: readonly HistoryEntry[],
  until = '9999',
): void {
  const later = ddl
    .filter(({ time }) => since < time && time < until)
    .flatMap(({ gtid, changes }) =>
      changes.filter((one) => isAbout(one, table)).map((one) => ({ ...one, gtid })),
    );
  const dropsColumn = later.some(({ alterations }) => alterations?.includes('DROP COLUMN'));
  const culprit = later.find(
    ({ verb = '', alterations = [], renamedColumns = [] }) =>
      [verb, ...alterations].some((one) => REPLACES_ROWS.test(one)) ||
      renamedColumns.length > 0 ||
      (dropsColumn && alterations.includes('ADD COLUMN')),
  );
  if (culprit)
    throw new CannotUndo(
      `${shownTable(table)} may no longer have the same rows and columns as at the mistake, because of ${describe(culprit)} in ${culprit.gtid}`,
    );
}

/**
 * Applies `assertNotReplaced` to the tables that the log names. Dropped tables are checked after the restore.
 */
export function assertNoneReplaced(
  mistakes: readonly Mistake[],
  excluded: readonly UndoTable[],
  ddl: readonly HistoryEntry[],
): void {
  if (mistakes.some(({ kind }) => kind === 'dropTables' || kind === 'dropDatabase')) return;
  const skipped = new Set(excluded.map((table) => quoteTable(tableOf(table))));
  for (const { tables, time } of mistakes)
    for (const table of tables) if (!skipped.has(quoteTable(table))) assertNotReplaced(table, time, ddl);
}

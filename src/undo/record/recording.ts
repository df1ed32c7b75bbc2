/** What the mistakes have changed, as recorded on the restored copy while they are replayed. */
import type { UndoTable } from '../../api/undo.ts';
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import type { Bytes } from '../../seed/copy/raw-bytes-session.ts';
import type { StoredObject } from '../../seed/copy/read-stored-objects.ts';
import { copiesOf, indexOn, listOf, matches } from '../base/column-sql.ts';
import { CannotUndo } from '../base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  namesOf,
  type ShapedColumn,
  type TableShape,
} from '../base/table-shape.ts';
import { hasInvalidText, InvalidText } from '../base/valid-text.ts';
import { ID, type Workspace } from '../base/workspace.ts';

/** A working table with rows in the types that their table had at the time, each under its ID. */
export interface RowCopies {
  readonly table: string;
  readonly shape: TableShape;
}

/**
 * The rows of one table that one step may have changed. A step is a stretch of mistakes. A row has the same
 * ID before and after it, from `firstId` to `lastId`, and is missing where it did not exist.
 */
export interface RecordedRows {
  readonly step: number;
  readonly time: string;
  readonly before: RowCopies;
  readonly after: RowCopies;
  readonly firstId: number;
  readonly lastId: number;
}

export interface NumberedRows extends Pick<RecordedRows, 'firstId' | 'lastId'> {
  /** The working table with the IDs and the keys. */
  readonly ids: string;
  /** A FROM clause that joins that table as `i` with the rows that have those keys now, as `t`. */
  readonly byKey: string;
}

export interface DroppedTable {
  readonly shape: TableShape;
  readonly foreignKeys: readonly ForeignKey[];
  /** The defaults of FLOAT columns, which the table's definition rounds, as clauses of ALTER TABLE. */
  readonly exactDefaults: readonly Bytes[];
  readonly triggers: readonly StoredObject[];
}

export interface DroppedColumn {
  readonly table: TableName;
  /** The column without its constraints, as it is added again. */
  readonly column: ShapedColumn;
  /** The names of the columns that preceded it. */
  readonly predecessors: readonly string[];
}

export class Recording {
  readonly workspace: Workspace;
  readonly rows: RecordedRows[] = [];
  readonly databases: { readonly name: string; readonly statement: Bytes }[] = [];
  readonly tables: DroppedTable[] = [];
  readonly columns: DroppedColumn[] = [];
  /** The routines, views and events of the dropped databases. */
  readonly objects: StoredObject[] = [];
  /** Those of the events that were enabled. */
  readonly enabledEvents = new Set<StoredObject>();
  /** The namespace of the tenant that owned each database of a dropped table, or '' if none did. */
  readonly owners = new Map<string, string>();
  /** The statements that the user has to run afterwards. */
  readonly statements: string[] = [];
  #lastId = 0;
  readonly #excluded: readonly UndoTable[];
  readonly #unmet: Set<UndoTable>;
  readonly #copies = new Map<string, RowCopies>();

  constructor(workspace: Workspace, excluded: readonly UndoTable[]) {
    this.workspace = workspace;
    this.#excluded = excluded;
    this.#unmet = new Set(excluded);
  }

  isExcluded({ schema, name }: TableName): boolean {
    const entries = this.#excluded.filter(({ database, table }) => database === schema && table === name);
    for (const entry of entries) this.#unmet.delete(entry);
    return entries.length > 0;
  }

  /** The excluded tables that no mistake has reached, which may be misspelled. */
  get unmetExclusions(): UndoTable[] {
    return [...this.#unmet];
  }

  /** Returns the working table for rows of this shape. Steps share it, because there can be thousands. */
  async copiesFor(moment: 'before' | 'after', shape: TableShape): Promise<RowCopies> {
    const obstacle = obstacleIn(shape);
    if (obstacle)
      throw new CannotUndo(
        `${shownTable(shape)} ${obstacle}, so its rows cannot be merged. Leave it out with --exclude`,
      );
    const key = JSON.stringify([moment, quoteTable(shape), shape.key, shape.columns]);
    const known = this.#copies.get(key);
    if (known) return known;
    const copies = { table: this.workspace.newName(`recorded_${moment}`), shape };
    await this.workspace.db.run(
      `CREATE TABLE ${copies.table} (${ID} BIGINT PRIMARY KEY) SELECT ${listOf('', storedColumns(shape))} FROM ${quoteTable(shape)} LIMIT 0`,
    );
    this.#copies.set(key, copies);
    return copies;
  }

  /** Gives each row of the alias `t` a new ID, in the order of its key. `from` is the FROM clause. */
  async numberRows(shape: TableShape, from: string): Promise<NumberedRows> {
    await this.#assertValidText(shape, columnsNamed(shape, namesOf(shape.key)), from);
    const ids = this.workspace.newName('ids');
    const firstId = this.#lastId + 1;
    const key = listOf('t', shape.key);
    this.#lastId += await this.workspace.db.change(
      `CREATE TABLE ${ids} (PRIMARY KEY (${ID}), KEY ${indexOn(shape.key)})
        SELECT ${this.#lastId} + ROW_NUMBER() OVER (ORDER BY ${key}) AS ${ID}, ${key} FROM ${from}`,
    );
    const byKey = `${ids} AS i STRAIGHT_JOIN ${quoteTable(shape)} AS t ON ${matches('i', shape.key, 't')}`;
    return { ids, byKey, firstId, lastId: this.#lastId };
  }

  /** Copies rows of the alias `t`, and returns their number. `from` is the FROM clause. */
  async copyRows({ table, shape }: RowCopies, id: string, from: string): Promise<number> {
    const columns = storedColumns(shape);
    await this.#assertValidText(shape, columns, from);
    return this.workspace.db.change(
      `INSERT INTO ${table} (${ID}, ${listOf('', columns)}) SELECT ${id}, ${copiesOf('t', columns)} FROM ${from}`,
    );
  }

  async #assertValidText(table: TableName, columns: readonly ShapedColumn[], from: string): Promise<void> {
    if (!columns.some(({ charset }) => charset)) return;
    if (await this.workspace.db.number(`SELECT MAX(${hasInvalidText('t', columns)}) FROM ${from}`))
      throw new InvalidText(table);
  }
}

/** Stored generated columns are recorded too, to see whether they can be computed again. */
const storedColumns = ({ columns }: TableShape): ShapedColumn[] =>
  columns.filter(({ generated }) => generated !== 'virtual');

function obstacleIn({ engine, key }: TableShape): string | undefined {
  if (engine !== 'InnoDB') return 'is not an InnoDB table';
  if (key.length === 0) return 'has no primary key';
  return key.some(({ prefix }) => prefix) ? 'has a primary key on the prefix of a column' : undefined;
}

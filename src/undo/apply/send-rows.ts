/**
 * Sends the difference between the live and the merged rows to the primary, as row events. They fire no
 * trigger, and an update names only the columns that change.
 *
 * Most rows go without foreign key checks, so that no cascade reaches good rows. But only a checked row has
 * its parent in its write set, by which the secondaries order transactions. If a row leaves its parent
 * unchecked, they can apply a later DELETE of that parent first, and stop at error 1451. So such rows are
 * checked wherever that can fire no cascade.
 */
import { isSameValue, type RowChange, type RowImage } from '../../mysql/binlog/row-images.ts';
import type { RowTarget } from '../../mysql/binlog/write-row-events.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { all, areSame, copiesOf, listOf, matches } from '../base/column-sql.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  namesOf,
  plainColumns,
  type TableShape,
} from '../base/table-shape.ts';
import { ROW } from '../base/workspace.ts';
import type { Journal } from '../merge/journal.ts';
import { INEXACT, tableNamed, type WorkingTables } from '../merge/working-tables.ts';

/** The number of rows that are encoded at once. They wait in a file, not in memory. */
const ENCODED_ROWS = 50_000;
/** The number of generations of children that are deleted with checks before their parents. */
const MAX_GENERATIONS = 20;

/** Call this in the transaction that has locked the rows of `changed`. It does not commit. */
export async function sendRows(
  journal: Journal,
  primary: UndoSession,
  changed: readonly WorkingTables[],
): Promise<void> {
  const senders = parentsFirst(changed, journal.foreignKeys).map(
    (table) => new Sender(journal, primary, table),
  );
  for (let round = 0, deleted = 1; deleted > 0 && round < MAX_GENERATIONS; round += 1) {
    deleted = 0;
    for (const sender of senders.toReversed()) deleted += await sender.deleteChildless();
  }
  const pending = new Set(changed);
  for (const sender of senders) {
    await sender.sendRest(pending);
    pending.delete(sender.table);
  }
}

function parentsFirst(tables: readonly WorkingTables[], foreignKeys: readonly ForeignKey[]): WorkingTables[] {
  const seen = new Set<WorkingTables>();
  const withParents = (table: WorkingTables | undefined): WorkingTables[] => {
    if (!table || seen.has(table)) return [];
    seen.add(table);
    const own = foreignKeys.filter(({ child }) => isSameTable(child, table.shape));
    return [...own.flatMap(({ parent }) => withParents(tableNamed(tables, parent))), table];
  };
  return tables.flatMap(withParents);
}

const restricts = ({ followsDelete, followsUpdate }: ForeignKey): boolean =>
  !(followsDelete && followsUpdate);

class Sender {
  readonly table: WorkingTables;
  readonly #journal: Journal;
  readonly #primary: UndoSession;
  /** The foreign keys from this table to its parents, and from its children to it. */
  readonly #outgoing: readonly ForeignKey[];
  readonly #incoming: readonly ForeignKey[];
  #target: RowTarget | undefined;

  constructor(journal: Journal, primary: UndoSession, table: WorkingTables) {
    this.table = table;
    this.#journal = journal;
    this.#primary = primary;
    this.#outgoing = journal.foreignKeys.filter(({ child }) => isSameTable(child, table.shape));
    this.#incoming = journal.foreignKeys.filter(({ parent }) => isSameTable(parent, table.shape));
  }

  /** Deletes, with checks, the rows to remove that no row refers to. Returns their number. */
  async deleteChildless(): Promise<number> {
    const { db } = this.#journal.workspace;
    const { shape, live, merged } = this.table;
    // The row locks keep new children out only if they refer to the key.
    const isByKey = ({ parentColumns }: ForeignKey): boolean =>
      `${namesOf(columnsNamed(shape, parentColumns))}` === `${namesOf(shape.key)}`;
    if (this.#outgoing.length === 0 || !this.#incoming.every(isByKey)) return 0;
    // The merge has copied all children in the undo's tables, and has found none in others.
    const isChildless = this.#incoming.flatMap(({ child, columns }) => {
      const children = tableNamed(this.#journal.tables, child)?.live;
      const refers = matches(
        'k',
        columns.map((name) => ({ name })),
        'l',
        shape.key,
      );
      return children ? [`NOT EXISTS (SELECT 1 FROM ${children} AS k WHERE ${refers})`] : [];
    });
    const count = await this.#list(
      `SELECT l.${ROW}, TRUE, FALSE FROM ${live} AS l
        WHERE NOT EXISTS (SELECT 1 FROM ${merged} AS m WHERE m.${ROW} = l.${ROW}) AND ${all(isChildless)}`,
    );
    await this.#send('d.is_deleted', ['live'], () => true);
    await db.run(`DELETE l FROM different AS d STRAIGHT_JOIN ${live} AS l ON l.${ROW} = d.${ROW}`);
    return count;
  }

  /** `pending` has the tables whose rows have not been sent yet, including this one. */
  async sendRest(pending: ReadonlySet<WorkingTables>): Promise<void> {
    const { db } = this.#journal.workspace;
    const { shape, live, merged } = this.table;
    await this.#list(
      `SELECT l.${ROW}, m.${ROW} IS NULL, FALSE FROM ${live} AS l LEFT JOIN ${merged} AS m ON m.${ROW} = l.${ROW}
        WHERE m.${ROW} IS NULL OR NOT ${areSame('l', 'm', plainColumns(shape))}`,
    );
    await db.run(`${INSERT} SELECT ${ROW}, FALSE, TRUE FROM ${merged} WHERE ${ROW} < 0`);
    await this.#replaceHolders();
    const isChecked = await this.#updatesToCheck(pending);
    // This order frees each unique value before another row gets it.
    await this.#send('d.is_deleted', ['live']);
    await this.#send('NOT (d.is_deleted OR d.is_inserted)', ['live', 'merged'], isChecked);
    await this.#send('d.is_inserted', ['merged']);
  }

  /** Fills the table `different` from a query, and returns the number of rows. */
  async #list(select: string): Promise<number> {
    const { db } = this.#journal.workspace;
    await db.run('DROP TEMPORARY TABLE IF EXISTS different');
    await db.run(
      `CREATE TEMPORARY TABLE different (place BIGINT AUTO_INCREMENT PRIMARY KEY, ${ROW} BIGINT, is_deleted BOOL, is_inserted BOOL)`,
    );
    return db.change(`${INSERT} ${select}`);
  }

  /** No order of updates suits rows that swap unique values, so each row that holds another's is replaced. */
  async #replaceHolders(): Promise<void> {
    const { db } = this.#journal.workspace;
    const { shape, live, merged } = this.table;
    const withLive = `different AS d STRAIGHT_JOIN ${live} AS l ON l.${ROW} = d.${ROW}`;
    for (const key of shape.uniques) {
      await db.run(
        `CREATE TEMPORARY TABLE holders SELECT d.place FROM ${withLive}
          STRAIGHT_JOIN ${merged} AS x ON ${matches('x', key, 'l')} AND x.${ROW} > 0 AND x.${ROW} <> l.${ROW} WHERE NOT d.is_deleted`,
      );
      await db.run(
        'UPDATE holders STRAIGHT_JOIN different USING (place) SET is_deleted = TRUE, is_inserted = TRUE',
      );
      await db.run('DROP TEMPORARY TABLE holders');
    }
    if (await db.number(`SELECT 1 FROM ${withLive} WHERE d.is_inserted AND l.${INEXACT} LIMIT 1`))
      throw new CannotUndo(
        `a row of ${shownTable(shape)} must be inserted anew, and its JSON cannot be copied exactly`,
      );
  }

  /**
   * Returns a test for the updates that leave a parent, and can be checked: the new parents are all there,
   * and the row's children are not affected.
   */
  async #updatesToCheck(pending: ReadonlySet<WorkingTables>): Promise<(change: RowChange) => boolean> {
    const { shape } = this.table;
    const referenced = [
      ...namesOf(shape.key),
      ...this.#incoming.flatMap(({ parentColumns }) => parentColumns),
    ];
    const unready: string[] = [];
    for (const { parent, columns, parentColumns } of this.#outgoing) {
      const own = tableNamed([...pending], parent);
      if (own && (await this.#gainsValues(own, parentColumns))) unready.push(...columns);
    }
    const leaving = this.#placesOf(this.#outgoing.filter(restricts).flatMap(({ columns }) => columns));
    const unsafe = this.#placesOf([...referenced, ...unready]);
    return ({ after = [] }) =>
      leaving.some((place) => after[place] !== undefined) &&
      unsafe.every((place) => after[place] === undefined);
  }

  /** True unless sending a table leaves all its rows in place, with their values in these columns. */
  async #gainsValues({ shape, live, merged }: WorkingTables, names: readonly string[]): Promise<boolean> {
    const fixed = columnsNamed(shape, [...names, ...shape.uniques.flatMap(namesOf)]);
    const isKept = `EXISTS (SELECT 1 FROM ${live} AS l WHERE l.${ROW} = m.${ROW} AND ${areSame('l', 'm', fixed)})`;
    return (
      (await this.#journal.workspace.db.number(`SELECT 1 FROM ${merged} AS m WHERE NOT ${isKept} LIMIT 1`)) >
      0
    );
  }

  #placesOf(names: readonly string[]): number[] {
    const { shape } = this.table;
    return columnsNamed(shape, names).map((column) => shape.columns.indexOf(column));
  }

  /** Sends the listed rows that meet a condition. Their images come from one working table, or from both. */
  async #send(
    condition: string,
    sides: readonly ('live' | 'merged')[],
    isChecked: (change: RowChange) => boolean = () => false,
  ): Promise<void> {
    const { workspace } = this.#journal;
    const { shape, encoder, location } = this.table;
    const columns = plainColumns(shape);
    const key = this.#placesOf(namesOf(shape.key));
    const total = await workspace.db.number('SELECT MAX(place) FROM different');
    for (let first = 1; first <= total; first += ENCODED_ROWS) {
      const batch = `${condition} AND d.place BETWEEN ${first} AND ${first + ENCODED_ROWS - 1}`;
      if (!(await workspace.db.number(`SELECT 1 FROM different AS d WHERE ${batch} LIMIT 1`))) continue;
      workspace.say(`writing to ${shownTable(shape)}: ${Math.floor((100 * first) / total)} %`);
      const [rows = [], others] = await workspace.encode(
        sides.map(
          (side) => `INSERT INTO ${encoder} (${listOf('', columns)}) SELECT ${copiesOf('t', columns)}
            FROM different AS d STRAIGHT_JOIN ${this.table[side]} AS t ON t.${ROW} = d.${ROW} WHERE ${batch} ORDER BY d.place`,
        ),
      );
      const { schema: database, name: table } = location() ?? shape;
      for await (const { map, image } of rows) {
        this.#target ??= { ...map, database, table, hasGeneratedKey: hasGeneratedKey(shape) };
        const merged: RowImage | undefined = (await others?.next())?.value?.image;
        const change = sides[0] === 'merged' ? { after: image } : changeOf(key, image, merged);
        await this.#primary.queueRow(this.#target, change, isChecked(change));
      }
      await others?.return(undefined);
      await this.#primary.sendRows();
      await workspace.db.run(`TRUNCATE ${encoder}`);
    }
  }
}

const INSERT = `INSERT INTO different (${ROW}, is_deleted, is_inserted)`;

/** Returns the update from a live row to a merged one, or the delete of the live row. */
function changeOf(key: readonly number[], live: RowImage, merged: RowImage | undefined): RowChange {
  const before = live.map((value, place) => (key.includes(place) ? value : undefined));
  const after = merged?.map((value, place) => (isSameValue(value, live[place]) ? undefined : value));
  return { before, ...(after && { after }) };
}

/** This is how MySQL recognizes a generated invisible primary key. */
const hasGeneratedKey = ({ columns: [first], key }: TableShape): boolean =>
  first?.name === 'my_row_id' && first.isInvisible === true && `${namesOf(key)}` === first.name;

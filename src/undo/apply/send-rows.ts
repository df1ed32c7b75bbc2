/**
 * Sends the difference between the live and the merged rows to the primary, as row events. They fire no
 * trigger, and an update names only the columns that change.
 *
 * Most rows go without foreign key checks, so that no cascade reaches good rows. But only a checked row has
 * its parent in its write set, by which the secondaries order transactions. If a row leaves its parent
 * unchecked, they can apply a later DELETE of that parent first, and stop at error 1451. So such rows are
 * checked wherever that can fire no cascade. For the others, see hold-parents.ts.
 */
import { isSameValue, type RowChange, type RowImage, type RowKind } from '../../mysql/binlog/row-images.ts';
import type { RowTarget } from '../../mysql/binlog/write-row-events.ts';
import { shownTable } from '../../mysql/sql/catalog.ts';
import { CannotUndo, excludeAdvice, type UndoSession } from '../base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  type KeyPart,
  namesOf,
  type TableShape,
} from '../base/table-shape.ts';
import { type Journal, mayChange } from '../merge/changes.ts';
import { tableNamed, type WorkingTables } from '../merge/working-tables.ts';
import {
  CREATE_DIFFERENT,
  encodeListed,
  findGainedValues,
  findInexactInsert,
  findListed,
  findOrphan,
  forgetListed,
  listChanged,
  listChildless,
  listNew,
  markHolders,
} from './send-sql.ts';

/** The number of rows that are encoded at once. They wait in a file, not in memory. */
const ENCODED_ROWS = 50_000;
/** The number of generations of children that are deleted with checks before their parents. */
const MAX_GENERATIONS = 20;

/**
 * Sends the rows of the tables `changed`. Call this in the transaction that has locked those rows; it does
 * not commit. Resolves with the tables in which a row was deleted, or lost its reference to a parent, without
 * foreign key checks. Only the foreign keys for which `restricts` is true count.
 */
export async function sendRows(
  journal: Journal,
  primary: UndoSession,
  changed: readonly WorkingTables[],
): Promise<WorkingTables[]> {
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
  return senders.filter(({ leavesUnchecked }) => leavesUnchecked).map(({ table }) => table);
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

export const restricts = ({ followsDelete, followsUpdate }: ForeignKey): boolean =>
  !(followsDelete && followsUpdate);

class Sender {
  readonly table: WorkingTables;
  /** True once a row was deleted, or changed in a column of `#restricted`, without foreign key checks. */
  leavesUnchecked = false;
  readonly #journal: Journal;
  readonly #primary: UndoSession;
  /** The foreign keys from this table to its parents, and from its children to it. */
  readonly #outgoing: readonly ForeignKey[];
  readonly #incoming: readonly ForeignKey[];
  /**
   * The positions of the columns in the outgoing foreign keys whose ON DELETE or ON UPDATE action is neither
   * CASCADE nor SET NULL, so that a child can make a change of its parent fail.
   */
  readonly #restricted: readonly number[];
  #target: RowTarget | undefined;

  constructor(journal: Journal, primary: UndoSession, table: WorkingTables) {
    this.table = table;
    this.#journal = journal;
    this.#primary = primary;
    this.#outgoing = journal.foreignKeys.filter(({ child }) => isSameTable(child, table.shape));
    this.#incoming = journal.foreignKeys.filter(({ parent }) => isSameTable(parent, table.shape));
    this.#restricted = this.#placesOf(this.#outgoing.filter(restricts).flatMap(({ columns }) => columns));
  }

  /** Deletes, with checks, the rows to remove that no row refers to. Returns their number. */
  async deleteChildless(): Promise<number> {
    const { db } = this.#journal.workspace;
    const { shape } = this.table;
    // The row locks keep new children out only if they refer to the key.
    const isByKey = ({ parentColumns }: ForeignKey): boolean =>
      `${namesOf(columnsNamed(shape, parentColumns))}` === `${namesOf(shape.key)}`;
    if (this.#outgoing.length === 0 || !this.#incoming.every(isByKey)) return 0;
    const count = await this.#list(listChildless(this.table, this.#incoming, this.#journal.tables));
    await this.#send('delete', () => true);
    await db.run(forgetListed(this.table));
    return count;
  }

  /** `pending` has the tables whose rows have not been sent yet, including this one. */
  async sendRest(pending: ReadonlySet<WorkingTables>): Promise<void> {
    const { db } = this.#journal.workspace;
    await this.#list(listChanged(this.table));
    await db.run(listNew(this.table));
    await this.#replaceHolders();
    const isChecked = await this.#updatesToCheck(pending);
    // This order frees each unique value before another row gets it.
    await this.#send('delete');
    await this.#send('update', isChecked);
    await this.#send('insert');
  }

  /** Fills the table `different` anew, and returns the number of its rows. */
  async #list(insert: string): Promise<number> {
    const { db } = this.#journal.workspace;
    await db.run('DROP TEMPORARY TABLE IF EXISTS different');
    await db.run(CREATE_DIFFERENT);
    return db.change(insert);
  }

  /**
   * Marks each updated row whose unique value goes to another updated row, so that it is deleted and inserted
   * again. No order of updates would avoid a duplicate if two rows swap their values.
   */
  async #replaceHolders(): Promise<void> {
    const { db } = this.#journal.workspace;
    const { shape } = this.table;
    const steps = this.#journal.steps.flat().filter(({ table }) => table === this.table);
    // A row that is put back may take over the ROW of a removed one, and is then sent as an update.
    const mayMove = (key: readonly KeyPart[]): boolean =>
      steps.some((step) => step.kinds.has('putBack') || mayChange(step, namesOf(key)));
    for (const statement of shape.uniques.filter(mayMove).flatMap((key) => markHolders(this.table, key)))
      await db.run(statement);
    if (await db.number(findInexactInsert(this.table)))
      throw new CannotUndo(
        `a row of ${shownTable(shape)} must be inserted anew, and its JSON cannot be copied exactly`,
        excludeAdvice(shape),
      );
  }

  /**
   * Returns a test for the updates that leave a parent, and can be checked: the new parents are all there,
   * and the row's children are not affected.
   */
  async #updatesToCheck(pending: ReadonlySet<WorkingTables>): Promise<(change: RowChange) => boolean> {
    const { db } = this.#journal.workspace;
    const { shape } = this.table;
    const referenced = [
      ...namesOf(shape.key),
      ...this.#incoming.flatMap(({ parentColumns }) => parentColumns),
    ];
    const unready: string[] = [];
    for (const { parent, columns, parentColumns } of this.#outgoing) {
      const own = tableNamed([...pending], parent);
      // While the parent is filled under another name, its own name stands for no table or for a wrong one.
      const isAway = this.#journal.tables.some((one) => isSameTable(one.shape, parent) && !isInPlace(one));
      const doubts = [
        findOrphan(this.table, { columns }),
        ...(own ? [findGainedValues(own, parentColumns)] : []),
      ];
      if (isAway || (await db.number(`SELECT ${doubts.map((query) => `EXISTS (${query})`).join(' OR ')}`)))
        unready.push(...columns);
    }
    const unsafe = this.#placesOf([...referenced, ...unready]);
    return (change) =>
      this.#leavesParent(change) && unsafe.every((place) => change.after?.[place] === undefined);
  }

  #leavesParent({ before, after }: RowChange): boolean {
    return before !== undefined && this.#restricted.some((place) => !after || after[place] !== undefined);
  }

  #placesOf(names: readonly string[]): number[] {
    const { shape } = this.table;
    return columnsNamed(shape, names).map((column) => shape.columns.indexOf(column));
  }

  /** Sends the listed rows that need this kind of event. */
  async #send(kind: RowKind, isChecked: (change: RowChange) => boolean = () => false): Promise<void> {
    const { workspace } = this.#journal;
    const { shape, encoder, location } = this.table;
    const key = this.#placesOf(namesOf(shape.key));
    const total = await workspace.db.number('SELECT MAX(place) FROM different');
    for (let first = 1; first <= total; first += ENCODED_ROWS) {
      const batch = { kind, first, last: first + ENCODED_ROWS - 1 };
      if (!(await workspace.db.number(findListed(batch)))) continue;
      workspace.say(`writing to ${shownTable(shape)}: ${Math.floor((100 * first) / total)} %`);
      const [rows = [], others] = await workspace.encode(encodeListed(this.table, batch));
      const { schema: database, name: table } = location() ?? shape;
      for await (const { map, image } of rows) {
        this.#target ??= { ...map, database, table, hasGeneratedKey: hasGeneratedKey(shape) };
        const merged: RowImage | undefined = (await others?.next())?.value?.image;
        const change = kind === 'insert' ? { after: image } : changeOf(key, image, merged);
        this.leavesUnchecked ||= this.#leavesParent(change) && !isChecked(change);
        await this.#primary.queueRow(this.#target, change, isChecked(change));
      }
      await others?.return(undefined);
      await this.#primary.sendRows();
      await workspace.db.run(`TRUNCATE ${encoder}`);
    }
  }
}

const isInPlace = ({ shape, location }: WorkingTables): boolean => location()?.name === shape.name;

/** Returns the update from a live row to a merged one, or the delete of the live row. */
function changeOf(key: readonly number[], live: RowImage, merged: RowImage | undefined): RowChange {
  const before = live.map((value, place) => (key.includes(place) ? value : undefined));
  const after = merged?.map((value, place) => (isSameValue(value, live[place]) ? undefined : value));
  return { before, ...(after && { after }) };
}

/** This is how MySQL recognizes a generated invisible primary key. */
const hasGeneratedKey = ({ columns: [first], key }: TableShape): boolean =>
  first?.name === 'my_row_id' && first.isInvisible === true && `${namesOf(key)}` === first.name;

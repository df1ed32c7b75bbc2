/**
 * Finds the keys of the rows that mistaken row events are about to change. MySQL 8 does not log cascades, so
 * the children of those rows are added. Some of the rows may turn out to stay as they are.
 */
import { TYPE_AT } from '../../mysql/binlog/event-format.ts';
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import { isSameValue, ROW_KINDS, type RowChange, rowsIn } from '../../mysql/binlog/row-images.ts';
import type { RowTarget } from '../../mysql/binlog/write-row-events.ts';
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { indexOn, listOf, matches } from '../base/column-sql.ts';
import { CannotUndo } from '../base/session.ts';
import {
  columnsNamed,
  type ForeignKey,
  isSameTable,
  named,
  namesOf,
  readShape,
  type TableShape,
} from '../base/table-shape.ts';
import { WORKSPACE } from '../base/workspace.ts';
import type { Recording } from './recording.ts';

export interface TouchedRows {
  readonly shape: TableShape;
  /** The name of the table on the private server that collects the primary keys of the rows. */
  readonly keys: string;
  mayDelete: boolean;
  /**
   * The lower-case names of the columns that may change, as far as they are in the primary key or take part
   * in a foreign key.
   */
  readonly mayChange: Set<string>;
}

const lower = (names: readonly string[]): string[] => names.map((name) => name.toLowerCase());

/** True if a row may have another key afterwards, so that it cannot be found again by its key. */
export const mayChangeKey = ({ shape, mayChange }: TouchedRows): boolean =>
  lower(namesOf(shape.key)).some((name) => mayChange.has(name));

export class TouchedRowFinder {
  readonly #recording: Recording;
  readonly #foreignKeys: readonly ForeignKey[];
  readonly #found = new Map<string, TouchedRows | undefined>();
  readonly #targets = new Map<TouchedRows, RowTarget>();

  constructor(recording: Recording, foreignKeys: readonly ForeignKey[]) {
    this.#recording = recording;
    this.#foreignKeys = foreignKeys;
  }

  /**
   * Returns the keys for each table that the events can change, also for an excluded one. Call it before the
   * events are applied, while the children are still there.
   */
  async find(events: AsyncIterable<RowEvent>): Promise<TouchedRows[]> {
    const { db } = this.#recording.workspace;
    // The keys are inserted as row events. IDEMPOTENT ignores the duplicates that arise when the mistakes
    // change a row several times.
    await db.run("SET rbr_exec_mode = 'IDEMPOTENT'");
    for await (const one of events) {
      const table = { schema: one.map.database, name: one.map.table };
      const isInsert = ROW_KINDS[one.event.readUInt8(TYPE_AT)] === 'insert';
      if (!isInsert && this.#recording.newTables.has(quoteTable(table))) this.#recording.noteLossIn(table);
      await this.#addKeysOf(one);
    }
    await db.sendRows();
    for (let isGrowing = true; isGrowing;) {
      isGrowing = false;
      for (const foreignKey of this.#foreignKeys) if (await this.#addChildren(foreignKey)) isGrowing = true;
    }
    return [...this.#found.values()].filter((touched) => touched !== undefined);
  }

  async #addKeysOf({ map, event }: RowEvent): Promise<void> {
    const touched = await this.#touched({ schema: map.database, name: map.table });
    if (!touched) return;
    const { shape } = touched;
    if (map.columns.length !== shape.columns.length)
      throw new CannotUndo(`the binary log has other columns for ${shownTable(shape)} than the table had`);
    const placesOf = (names: readonly string[]): number[] =>
      columnsNamed(shape, names).map((column) => shape.columns.indexOf(column));
    const key = placesOf(namesOf(shape.key));
    const referenced = this.#foreignKeys.flatMap((one) =>
      isSameTable(one.parent, shape) ? one.parentColumns : [],
    );
    const watched = [...key, ...placesOf(referenced)];
    const target = this.#targets.get(touched) ?? {
      database: WORKSPACE,
      table: touched.keys,
      columns: key.flatMap((place) => map.columns[place] ?? []),
    };
    this.#targets.set(touched, target);
    for (const row of rowsIn(event, map)) {
      touched.mayDelete ||= !row.after;
      const image = key.map((place) => (row.before ?? row.after)?.[place]);
      const isKnown = image.every((value) => value);
      // Only an insert may lack its key, because a minimal row image omits a column that got its default. The
      // key then counts as changing, so that record-rows.ts finds the row without it.
      if (!isKnown && row.before)
        throw new CannotUndo(`the binary log lacks the keys of ${shownTable(shape)}`);
      for (const place of isKnown ? changedAmong(watched, row) : key)
        touched.mayChange.add(shape.columns[place]?.name.toLowerCase() ?? '');
      if (isKnown) await this.#recording.workspace.db.queueRow(target, { after: image });
    }
  }

  /** Adds the children that a foreign key's action may reach. Returns true if that has added anything. */
  async #addChildren(foreignKey: ForeignKey): Promise<boolean> {
    const parent = this.#found.get(quoteTable(foreignKey.parent));
    const isDeleted = foreignKey.followsDelete && parent?.mayDelete;
    const isUpdated =
      foreignKey.followsUpdate && lower(foreignKey.parentColumns).some((name) => parent?.mayChange.has(name));
    const child = parent && (isDeleted || isUpdated) ? await this.#touched(foreignKey.child) : undefined;
    if (!parent || !child) return false;
    const known = (): number => Number(child.mayDelete) + child.mayChange.size;
    const knownBefore = known();
    child.mayDelete ||= Boolean(isDeleted);
    // ON DELETE SET NULL also changes the referring columns. It cannot change those in the child's primary
    // key, because they are NOT NULL.
    const mayBeSetNull = lower(foreignKey.columns).filter(
      (name) => !lower(namesOf(child.shape.key)).includes(name),
    );
    for (const name of isUpdated ? lower(foreignKey.columns) : mayBeSetNull) child.mayChange.add(name);
    const added = await this.#recording.workspace.db.change(
      `INSERT IGNORE INTO ${child.keys} SELECT ${listOf('c', child.shape.key)} FROM ${parent.keys} AS k
        STRAIGHT_JOIN ${quoteTable(parent.shape)} AS p ON ${matches('k', parent.shape.key, 'p')}
        STRAIGHT_JOIN ${quoteTable(child.shape)} AS c ON ${matches('c', named(foreignKey.columns), 'p', named(foreignKey.parentColumns))}`,
    );
    return added > 0 || known() > knownBefore;
  }

  /**
   * Returns the entry for a table, and creates it on first use. Returns undefined if the table's keys are not
   * collected. That applies to a new table (`Recording.newTables`) whose changes cannot cascade into an older
   * one, and to a new or excluded table without a usable key.
   */
  async #touched(table: TableName): Promise<TouchedRows | undefined> {
    const name = quoteTable(table);
    if (!this.#found.has(name)) this.#found.set(name, await this.#begin(table));
    return this.#found.get(name);
  }

  /** True if the table, or one that refers to it directly or through others, is older than the mistakes. */
  #reachesOldTable(table: TableName): boolean {
    const reached = new Set([quoteTable(table)]);
    for (const name of reached)
      for (const { parent, child } of this.#foreignKeys)
        if (quoteTable(parent) === name) reached.add(quoteTable(child));
    return !reached.isSubsetOf(this.#recording.newTables);
  }

  async #begin(table: TableName): Promise<TouchedRows | undefined> {
    const { workspace, newTables } = this.#recording;
    // A table that the mistakes have created, as by loading a dump, is not reverted row by row. So its keys
    // are needed only if its changes can cascade into a table that is older than the mistakes.
    const cascades = ({ parent, child, followsDelete, followsUpdate }: ForeignKey): boolean =>
      isSameTable(parent, table) && (followsDelete || followsUpdate) && this.#reachesOldTable(child);
    if (newTables.has(quoteTable(table)) && !this.#foreignKeys.some(cascades)) return undefined;
    const shape = await readShape(workspace.db, table);
    if (!shape) throw new CannotUndo(`the restored data lack ${shownTable(table)}`);
    if (!this.#recording.isLeftOut(shape) && this.#recording.refuses(shape)) return undefined;
    if (shape.key.length === 0 || shape.key.some(({ prefix }) => prefix)) return undefined;
    const keys = workspace.newName('keys');
    await workspace.db.run(
      `CREATE TABLE ${keys} (PRIMARY KEY ${indexOn(shape.key)}) SELECT ${listOf('', shape.key)} FROM ${quoteTable(shape)} LIMIT 0`,
    );
    return { shape, keys, mayDelete: false, mayChange: new Set() };
  }
}

/** Returns the columns that an update changes, or may change because its image lacks their old values. */
export const changedAmong = (places: readonly number[], { before, after }: RowChange): number[] =>
  before && after
    ? places.filter((place) => after[place] !== undefined && !isSameValue(before[place], after[place]))
    : [];

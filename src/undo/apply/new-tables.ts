/**
 * Builds the statements that detach the new tables from the rest of the schema. A new table is one that the
 * mistakes have created, or that has replaced a dropped table. The dropped tables, which the undo brings
 * back, are the old tables. The undo renames ("moves") each new table, unless somebody has renamed it
 * already.
 *
 * The statements follow from a snapshot of the primary's definitions. The caller runs them and takes a new
 * snapshot, until that yields no more statements. This file does no I/O.
 */
import { hash } from 'node:crypto';
import { type Bytes, bytesOf, textOf } from '../../mysql/copy/raw-bytes-session.ts';
import type { StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { quoteName, shownName } from '../../mysql/sql/quote.ts';
import {
  type Constraint,
  constraintsOf,
  dropClauseOf,
  keyLinesOf,
  namesIn,
  parentIn,
  replaceConstraints,
  withParent,
} from '../base/constraint-text.ts';
import { CannotUndo } from '../base/session.ts';
import { columnsNamed, type ForeignKey, isSameTable, type TableShape } from '../base/table-shape.ts';
import { isSameName } from '../base/trace-table.ts';
import type { DroppedTable } from '../record/recording.ts';
import type { Replacement } from './find-replacements.ts';

export interface NewTable extends Replacement {
  readonly shape: TableShape;
  readonly triggers: readonly StoredObject[];
}

export interface Snapshot {
  /** The prefix of every name that the undo gives to a table or constraint (`OwnGtids.prefix`). */
  readonly prefix: string;
  readonly dropped: readonly DroppedTable[];
  readonly present: readonly NewTable[];
  /** All foreign keys of the primary. */
  readonly foreignKeys: readonly ForeignKey[];
}

/** Returns the name that a constraint has while its own name is needed elsewhere. */
export const freeName = (prefix: string, name: string): string =>
  `${prefix}${hash('sha256', name.toLowerCase(), 'hex').slice(0, 16)}`;

export class NewTables {
  /**
   * The new tables that the undo must change. These are the ones that it moves, and those that keep their
   * names but have a constraint name, a trigger name or a child that an old table needs.
   */
  readonly tables: readonly NewTable[];
  readonly #at: Snapshot;

  /** Throws CannotUndo if a foreign key of another table could not refer to the old table again. */
  constructor(snapshot: Snapshot) {
    this.#at = snapshot;
    this.tables = snapshot.present.filter((one) => one.moves || this.#isInTheWay(one));
    for (const key of snapshot.foreignKeys) this.#assertCanFollow(key);
  }

  has(table: TableName): boolean {
    return this.tables.some((one) => isSameTable(one.table, table));
  }

  /**
   * Returns the old table to which a foreign key must refer after the undo, or undefined if the key stays as
   * it is. A key changes only if its parent has replaced an old table, and its child is not a new table. If
   * that parent is not moved, the key must also have referred to the old table before the mistake.
   */
  oldParentOf({ child, parent, columns }: ForeignKey): TableShape | undefined {
    const { replaces, moves } = this.#newParentOf({ child, parent }) ?? {};
    const didBefore = replaces?.childKeys.some(
      (key) => isSameTable(key.child, child) && isSameName(`${key.columns}`, `${columns}`),
    );
    return moves || didBefore ? replaces?.shape : undefined;
  }

  /** What the user must know before consenting, in whole sentences. */
  get notes(): string[] {
    const old = this.#at.dropped.flatMap(({ triggers }) => triggers);
    const lost = this.tables
      .flatMap((one) => this.#triggersToDrop(one))
      .filter(({ statement }) => !old.some((one) => one.statement === statement));
    return [
      ...this.tables
        .filter(({ replaces }) => !replaces)
        .map(
          ({ table }) =>
            `No old table takes the place of ${shownTable(table)}. If an earlier transaction has dropped one of that name, pass its GTID too.`,
        ),
      ...lost.map(
        (trigger) =>
          `No old table has the trigger ${shownTable(trigger)} as it is now, so it goes out of use: ${textOf(trigger.statement)}`,
      ),
      ...this.#at.foreignKeys.flatMap((key) => {
        const parent = this.oldParentOf(key);
        return parent
          ? `The foreign key ${shownName(key.name)} of ${shownTable(key.child)} will refer to the old ${shownTable(parent)}. A row that was written since may then lack its parent, or have another one.`
          : [];
      }),
    ];
  }

  /**
   * Returns the statements that rename the new tables' constraints, so that the old tables can have those
   * names. They also drop the foreign keys from moved tables to tables that stay in use. Such a key would
   * restrict writes to its parent, or let them cascade into the moved table.
   */
  releaseConstraints(): Bytes[] {
    const isMoved = (table: TableName): boolean =>
      this.tables.some((one) => one.moves && isSameTable(one.table, table));
    return this.tables.flatMap((one) => {
      const { shape, moves } = one;
      const all = constraintsOf(shape);
      const crossing = all.filter(
        ({ isForeignKey, body }) => moves && isForeignKey && !isMoved(parentIn(body, shape.schema)),
      );
      const pairs = all
        .filter((constraint) => !crossing.includes(constraint) && this.#mustRename(one, constraint))
        .map((old) => [old, { ...old, name: freeName(this.#at.prefix, old.name) }] as const);
      const dropKeys = `ALTER TABLE ${bytesOf(quoteTable(shape))} ${crossing.map(dropClauseOf).join(', ')}, ALGORITHM = INPLACE, LOCK = NONE`;
      return [
        ...(crossing.length > 0 ? [dropKeys] : []),
        ...(pairs.length > 0 ? [replaceConstraints(shape, pairs)] : []),
      ];
    });
  }

  /**
   * Returns the statements that drop the triggers whose names an old table needs. They also drop all triggers
   * of moved tables, because those could write to tables that stay in use.
   */
  dropTriggers(): Bytes[] {
    return this.tables
      .flatMap((one) => this.#triggersToDrop(one))
      .map((trigger) => bytesOf(`DROP TRIGGER IF EXISTS ${quoteTable(trigger)}`));
  }

  /**
   * Returns the next ALTER TABLE that points the foreign keys of `child` at the old tables, or undefined if
   * none is needed. The keys refer to the old tables' temporary names, and follow when those are renamed.
   *
   * MySQL cannot drop and add a key of the same name in one statement. So a key first gets its new parent and
   * the name from `freeName`. The next statement restores its own name, which it finds in `realNames`.
   */
  returnToOldParents(
    child: TableShape,
    realNames: ReadonlyMap<string, string>,
    temporaryOf: (table: TableName) => TableName,
  ): Bytes | undefined {
    const pairs = constraintsOf(child).flatMap((now): [Constraint, Constraint][] => {
      const key = this.#at.foreignKeys.find(
        (one) => now.isForeignKey && one.name === now.name && isSameTable(one.child, child),
      );
      const old = key && this.oldParentOf(key);
      if (old)
        return [
          [
            now,
            {
              ...now,
              name: freeName(this.#at.prefix, now.name),
              body: withParent(now.body, temporaryOf(old)),
            },
          ],
        ];
      const name = key && realNames.get(key.name);
      return name ? [[now, { ...now, name }]] : [];
    });
    return pairs.length > 0 ? replaceConstraints(child, pairs) : undefined;
  }

  /**
   * Returns the new table to which a foreign key refers, if any. It ignores the keys of new tables, and those
   * of the old tables that the undo is filling under temporary names.
   */
  #newParentOf({ child, parent }: Pick<ForeignKey, 'child' | 'parent'>): NewTable | undefined {
    const { present, prefix } = this.#at;
    const isOutside =
      !child.name.startsWith(prefix) && !present.some(({ table }) => isSameTable(table, child));
    return isOutside ? present.find(({ table }) => isSameTable(table, parent)) : undefined;
  }

  /**
   * True if a constraint of a new table must be renamed. A table that is moved aside gives up all its
   * constraint names, because a migration that runs again will need them. Any other table gives up only those
   * that an old table needs.
   */
  #mustRename({ moves, shape }: NewTable, { name }: Constraint): boolean {
    if (moves) return !name.startsWith(this.#at.prefix);
    return this.#at.dropped.some(
      (old) =>
        old.shape.schema === shape.schema &&
        constraintsOf(old.shape).some((one) => isSameName(one.name, name)),
    );
  }

  #triggersToDrop({ moves, triggers }: NewTable): StoredObject[] {
    const old = this.#at.dropped.flatMap((table) => table.triggers);
    return triggers.filter(
      ({ schema, name }) => moves || old.some((one) => one.schema === schema && isSameName(one.name, name)),
    );
  }

  #isInTheWay(one: NewTable): boolean {
    return (
      constraintsOf(one.shape).some(
        (constraint) => constraint.name.startsWith(this.#at.prefix) || this.#mustRename(one, constraint),
      ) ||
      this.#triggersToDrop(one).length > 0 ||
      this.#at.foreignKeys.some((key) => isSameTable(key.parent, one.table) && this.oldParentOf(key))
    );
  }

  #assertCanFollow(key: ForeignKey): void {
    const [parent, old] = [this.#newParentOf(key), this.oldParentOf(key)];
    if (parent && (old ? !fitsLike(old, parent.shape, key.parentColumns) : parent.moves))
      throw new CannotUndo(
        `${shownTable(key.child)} refers to the new table ${shownTable(key.parent)}, and no old table has those columns and their index`,
        `Run the same command after this statement: ALTER TABLE ${quoteTable(key.child)} DROP FOREIGN KEY ${quoteName(key.name)};`,
      );
  }
}

/** True if a foreign key to these columns of the table `now` can also refer to those of `old`. */
function fitsLike(old: TableShape, now: TableShape, names: readonly string[]): boolean {
  // Compare string columns only by collation, because a foreign key allows them to differ in length.
  const typesIn = (shape: TableShape): string =>
    `${columnsNamed(shape, names).map(({ definition, collation }) => collation ?? definition)}`;
  const isIndexed = keyLinesOf(old).some((line) => {
    const columns = namesIn(line).slice(line.startsWith('PRIMARY KEY') ? 0 : 1);
    return !line.startsWith('CONSTRAINT') && isSameName(`${columns.slice(0, names.length)}`, `${names}`);
  });
  return isIndexed && typesIn(old) === typesIn(now);
}

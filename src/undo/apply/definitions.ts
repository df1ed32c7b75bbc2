/**
 * Creates dropped databases, tables, columns and stored objects again. A table is filled under a temporary
 * name, so that clients see it only when it is complete.
 */

import { type Bytes, bytesOf, textOf } from '../../mysql/copy/raw-bytes-session.ts';
import { describeStoredObject, type StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { EMPTY, type GtidSet } from '../../mysql/gtid.ts';
import { listColumns, quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { QUOTED_NAME } from '../../mysql/sql/lexer.ts';
import { foreignKeysOf } from '../../mysql/sql/parse-show-create-table.ts';
import { quoteName, shownName } from '../../mysql/sql/quote.ts';
import { messageOf } from '../../util/error-message.ts';
import { parentIn, withParent } from '../base/constraint-text.ts';
import type { OwnGtids } from '../base/own-gtids.ts';
import type { Primary } from '../base/primary.ts';
import { commitNothing, type UndoSession } from '../base/session.ts';
import { isSameTable } from '../base/table-shape.ts';
import { inZone, lineForAnyZone } from '../base/time-zone.ts';
import type { DroppedColumn, DroppedTable, Recording } from '../record/recording.ts';
import { accountOf, createStored, triggerOn } from './stored-objects.ts';

/** A DDL statement of an undo. Its position in `Definitions.#statements` is the number of its GTID. */
interface Statement {
  /**
   * The entry of the recording that the statement creates, such as a dropped table. It serves as an identity.
   */
  readonly subject: object;
  /** When the statement runs. It is absent for the statements that run before the undo sends its rows. */
  readonly stage?: Stage;
  readonly run: Work;
  /** What to run instead if the statement fails with one of these errors. */
  readonly fallbacks?: readonly { readonly errors: readonly number[]; readonly run: Work }[];
}

/**
 * The stages that follow once the undo has sent its rows, in this order: the triggers are created, the tables
 * get their real names, and the views, routines and events are created.
 */
type Stage = 'triggers' | 'rename' | 'objects';

type Work = (primary: UndoSession) => Promise<unknown>;

/** Leaves a database, column, view, routine or event as it is if somebody has created it again. */
const UNLESS_PRESENT = { errors: [1007, 1060, 1050, 1304, 1537], run: commitNothing };
const ER_BAD_DB = 1049;
/** The errors for an ALTER TABLE that cannot be instant. */
const NOT_INSTANT = [1845, 1846, 4092];

export class Definitions {
  readonly #recording: Recording;
  readonly #own: OwnGtids;
  readonly #statements: Statement[];
  /** The subject of the statement that gives all tables their names. */
  readonly #renaming = {};
  /** The definitions of the dropped databases that somebody else has created again. */
  readonly #present = new Map<string, Bytes>();
  /** The primary's GTID set, which tells which statements have run. */
  executed: GtidSet = EMPTY;
  /**
   * The `a TO b` clauses that rename the tables which were created in place of the dropped ones
   * (set-aside.ts). They run in the same RENAME TABLE statement that gives the old tables their names back.
   */
  asideRenames: readonly string[] = [];
  /** The recorded views, routines and events that the primary has as they were. */
  readonly unchanged = new Set<StoredObject>();
  /** Names the views that could not be created, as when they had been invalid before. */
  notes: string[] = [];

  constructor(recording: Recording, own: OwnGtids) {
    this.#recording = recording;
    this.#own = own;
    const { databases, tables, columns, objects, creations } = recording;
    const renames = tables.map(
      ({ shape }) => `${quoteTable(this.temporaryOf(shape))} TO ${quoteTable(shape)}`,
    );
    const rename: Statement = {
      subject: this.#renaming,
      stage: 'rename',
      run: (db) => {
        const pairs = [...this.asideRenames, ...renames];
        return pairs.length > 0 ? db.run(`RENAME TABLE ${pairs.join(', ')}`) : commitNothing(db);
      },
    };
    this.#statements = [
      ...databases.map(
        (subject): Statement => ({
          subject,
          run: (db) => db.execute(subject.statement),
          fallbacks: [UNLESS_PRESENT],
        }),
      ),
      ...tables.flatMap((table) => this.#creation(table)),
      // Add the columns with ALGORITHM = INSTANT, or else INPLACE. Neither keeps clients from writing.
      ...columns.toReversed().map(
        (subject): Statement => ({
          subject,
          run: (db) => this.#addColumn(db, subject, 'ALGORITHM = INSTANT'),
          fallbacks: [
            UNLESS_PRESENT,
            {
              errors: NOT_INSTANT,
              run: (db) => this.#addColumn(db, subject, 'ALGORITHM = INPLACE, LOCK = NONE'),
            },
          ],
        }),
      ),
      ...tables.flatMap((table) => table.triggers.map((trigger) => this.#trigger(table, trigger))),
      ...(tables.length > 0 || creations.size > 0 ? [rename] : []),
      ...objects.map(
        (subject): Statement => ({
          subject,
          stage: 'objects',
          run: (db) => createStored(db, subject),
          fallbacks: [UNLESS_PRESENT],
        }),
      ),
    ];
  }

  /** True if the undo has run the first statement for a recorded object. */
  isCreated(subject: object): boolean {
    return this.#hasRun(this.#statements.findIndex((statement) => statement.subject === subject));
  }

  #hasRun(index: number): boolean {
    return this.#own.isIn(this.executed, 'definitions', index + 1);
  }

  /** True once the old tables have their names. */
  get isRenamed(): boolean {
    return this.isCreated(this.#renaming);
  }

  get isComplete(): boolean {
    return this.#statements.every((_, index) => this.#hasRun(index));
  }

  /** Returns where a table is on the primary now, or undefined if it has yet to be created. */
  locationOf(table: TableName): TableName | undefined {
    const dropped = this.#recording.tables.find(({ shape }) => isSameTable(shape, table));
    if (!dropped || this.isRenamed) return table;
    return this.isCreated(dropped) ? this.temporaryOf(table) : undefined;
  }

  get descriptions(): string[] {
    const { databases, tables, columns, objects } = this.#recording;
    return [
      ...databases.flatMap(({ name }) => (this.#present.has(name) ? [] : `the database ${shownName(name)}`)),
      ...tables.flatMap(({ shape, triggers }) => [
        `the table ${shownTable(shape)}`,
        ...triggers.map(describeStoredObject),
      ]),
      ...columns.map(({ table, column }) => `the column ${shownTable(table)}.${shownName(column.name)}`),
      ...objects.filter((object) => !this.unchanged.has(object)).map(describeStoredObject),
    ];
  }

  /**
   * The statements that are printed for the user to run. They restore the former defaults of a database that
   * somebody has created again, and enable the events, which the undo creates disabled.
   */
  get statementsForUser(): string[] {
    const { databases, enabledEvents } = this.#recording;
    return [
      ...databases
        .filter(({ name, statement }) => (this.#present.get(name) ?? statement) !== statement)
        .map(({ statement }) => `${textOf(statement).replace(/^CREATE/, 'ALTER')};`),
      ...Array.from(
        enabledEvents.difference(this.unchanged),
        (event) => `ALTER DEFINER = ${accountOf(event)} EVENT ${quoteTable(event)} ENABLE;`,
      ),
    ];
  }

  /**
   * Finds the dropped databases that somebody else has created again. That is common, because the operator
   * creates a missing database within seconds if a spec declares it.
   */
  async findPresentDatabases(primary: UndoSession): Promise<void> {
    for (const database of this.#recording.databases) {
      const [[, statement] = []] = await primary
        .queryBytes(`SHOW CREATE DATABASE ${quoteName(database.name)}`)
        .catch((error: unknown) => (serverError(error) === ER_BAD_DB ? [] : Promise.reject(error)));
      if (statement && (statement !== database.statement || !this.isCreated(database)))
        this.#present.set(database.name, statement);
    }
  }

  /**
   * Runs the statements of a stage that have not run yet. Without `stage`, it runs those that must come
   * before the undo sends its rows.
   */
  async run(primary: Primary, stage?: Stage): Promise<void> {
    let due = [...this.#statements.entries()].filter(
      ([index, statement]) => !this.#hasRun(index) && statement.stage === stage,
    );
    // A view can need another one, or a function. So repeat those that fail, for as long as others succeed.
    for (let before = Number.POSITIVE_INFINITY; due.length < before;) {
      before = due.length;
      this.notes = [];
      for (const [index, statement] of due) {
        await runOnce(primary, this.#own.gtid('definitions', index + 1), statement).catch(
          (error: unknown) => {
            const view = this.#recording.objects.find(
              (one) => one === statement.subject && one.kind === 'VIEW',
            );
            if (!view || serverError(error) === undefined) throw error;
            this.notes.push(
              `MySQL has refused to create ${describeStoredObject(view)}: ${messageOf(error)}.`,
            );
          },
        );
        this.executed = primary.knownExecuted;
      }
      due = due.filter(([index]) => !this.#hasRun(index));
    }
  }

  /** Returns the name under which a dropped table is filled. */
  temporaryOf(table: TableName): TableName {
    const index = this.#recording.tables.findIndex(({ shape }) => isSameTable(shape, table));
    return { schema: table.schema, name: `${this.#own.prefix}${index}` };
  }

  #creation(subject: DroppedTable): Statement[] {
    const { shape, exactDefaults } = subject;
    const name = bytesOf(quoteTable(this.temporaryOf(shape)));
    const create = foreignKeysOf(shape.statement)
      .reduce(
        (text, { definition }) => text.replace(definition, () => this.#toTemporaryParent(shape, definition)),
        shape.statement,
      )
      .replace(new RegExp(`^CREATE TABLE ${QUOTED_NAME}`), () => `CREATE TABLE ${name}`);
    return [create, ...exactDefaults.map((clause) => `ALTER TABLE ${name} ${clause}`)].map((statement) => ({
      subject,
      run: (db) => db.execute(statement),
    }));
  }

  /**
   * Returns a foreign key's definition with the temporary name of its parent, if the undo creates that parent
   * too. With the parent's real name, MySQL 8.4 would not enforce the key afterwards, because one RENAME
   * TABLE both renames the child and gives the parent that name.
   */
  #toTemporaryParent({ schema }: TableName, definition: Bytes): Bytes {
    const parent = parentIn(definition, schema);
    const isDropped = this.#recording.tables.some(({ shape }) => isSameTable(shape, parent));
    return isDropped ? withParent(definition, this.temporaryOf(parent)) : definition;
  }

  /**
   * Adds a dropped column in its old place: after the nearest of the columns that preceded it and still
   * exist.
   */
  async #addColumn(
    db: UndoSession,
    { table, column, predecessors }: DroppedColumn,
    how: string,
  ): Promise<void> {
    const location = this.locationOf(table) ?? table;
    const [present] = await listColumns(db, location.schema, [location.name]);
    const previous = predecessors.findLast((name) => present?.columns.some((one) => one.name === name));
    const place = previous === undefined ? 'FIRST' : `AFTER ${quoteName(previous)}`;
    // If MySQL rebuilds the table, it computes the functional indexes anew.
    await inZone(db, this.#recording.workspace.serverZone, () =>
      db.execute(
        `${bytesOf(`ALTER TABLE ${quoteTable(location)} ADD COLUMN`)} ${lineForAnyZone(column)} ${bytesOf(place)}, ${how}`,
      ),
    );
  }

  #trigger({ shape }: DroppedTable, subject: StoredObject): Statement {
    return {
      subject,
      stage: 'triggers',
      run: (db) => createStored(db, subject, (text) => triggerOn(text, this.temporaryOf(shape).name)),
    };
  }
}

function runOnce(primary: Primary, gtid: string, { run, fallbacks = [] }: Statement): Promise<void> {
  return primary.once(gtid, run).catch((error: unknown) => {
    const fallback = fallbacks.find(({ errors }) => errors.includes(serverError(error) ?? 0));
    return fallback ? primary.once(gtid, fallback.run) : Promise.reject(error);
  });
}

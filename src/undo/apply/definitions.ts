/**
 * Creates dropped databases, tables, columns and stored objects again. A table is filled under a temporary
 * name, so that clients see it only when it is complete.
 */
import { EMPTY, type GtidSet } from '../../mysql/gtid.ts';
import { listColumns, quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { QUOTED_NAME, unquoted } from '../../mysql/sql/lexer.ts';
import { foreignKeysOf } from '../../mysql/sql/parse-show-create-table.ts';
import { quoteName, shownName } from '../../mysql/sql/quote.ts';
import { asCreated } from '../../seed/copy/create-stored-objects.ts';
import { type Bytes, bytesOf, textOf } from '../../seed/copy/raw-bytes-session.ts';
import { describeStoredObject, type StoredObject } from '../../seed/copy/read-stored-objects.ts';
import { messageOf } from '../../util/error-message.ts';
import type { OwnGtids } from '../base/own-gtids.ts';
import type { Primary } from '../base/primary.ts';
import { commitNothing, type UndoSession } from '../base/session.ts';
import { isSameTable } from '../base/table-shape.ts';
import type { DroppedColumn, DroppedTable, Recording } from '../record/recording.ts';

/** A DDL statement of an undo. Its place in the list gives it its GTID. */
interface Statement {
  /** The recorded object that it creates. */
  readonly subject: object;
  readonly isAfterRows?: true;
  readonly run: Work;
  /** What to run instead if the statement fails with one of these errors. */
  readonly fallbacks?: readonly { readonly errors: readonly number[]; readonly run: Work }[];
}

type Work = (primary: UndoSession) => Promise<unknown>;

/** Leaves a database, column, view, routine or event as it is if somebody has created it again. */
const UNLESS_PRESENT = { errors: [1007, 1060, 1050, 1304, 1537], run: commitNothing };
const ER_BAD_DB = 1049;
/** The errors for an ALTER TABLE that cannot be instant. */
const NOT_INSTANT = [1845, 1846, 4092];
const NAME = `(?:${QUOTED_NAME}|"(?:[^"]|"")*")`;
const PARENT = new RegExp(
  `^((?:${QUOTED_NAME}|[^\`])*? REFERENCES )(?:(${QUOTED_NAME})\\.)?(${QUOTED_NAME})`,
);
const TRIGGER_TABLE = new RegExp(`^(.*?TRIGGER ${NAME} \\w+ \\w+ ON )${NAME}`, 's');
const EVENT_STATUS = new RegExp(
  `^((?:${NAME}|'[^']*'|[^\`"'])*? ON COMPLETION (?:NOT )?PRESERVE )(?:ENABLE|DISABLE ON \\w+)`,
);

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
  /** Names the views that could not be created, as when they had been invalid before. */
  notes: string[] = [];

  constructor(recording: Recording, own: OwnGtids) {
    this.#recording = recording;
    this.#own = own;
    const { databases, tables, columns, objects } = recording;
    const renames = tables.map(
      ({ shape }) => `${quoteTable(this.#temporary(shape))} TO ${quoteTable(shape)}`,
    );
    const rename: Statement = {
      subject: this.#renaming,
      isAfterRows: true,
      run: (db) => db.run(`RENAME TABLE ${renames}`),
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
      // Neither algorithm keeps clients from writing.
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
      ...(tables.length > 0 ? [rename] : []),
      ...objects.map(
        (subject): Statement => ({
          subject,
          isAfterRows: true,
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

  get isComplete(): boolean {
    return this.#statements.every((_, index) => this.#hasRun(index));
  }

  /** Returns where a table is on the primary now, or undefined if it has yet to be created. */
  locationOf(table: TableName): TableName | undefined {
    const dropped = this.#recording.tables.find(({ shape }) => isSameTable(shape, table));
    if (!dropped || this.isCreated(this.#renaming)) return table;
    return this.isCreated(dropped) ? this.#temporary(table) : undefined;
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
      ...objects.map(describeStoredObject),
    ];
  }

  /**
   * The statements that give a database its former defaults, and enable the events, which are created
   * disabled.
   */
  get statementsForUser(): string[] {
    const { databases, enabledEvents } = this.#recording;
    return [
      ...databases
        .filter(({ name, statement }) => (this.#present.get(name) ?? statement) !== statement)
        .map(({ statement }) => `${textOf(statement).replace(/^CREATE/, 'ALTER')};`),
      ...Array.from(
        enabledEvents,
        (event) => `ALTER DEFINER = ${accountOf(event)} EVENT ${quoteTable(event)} ENABLE;`,
      ),
    ];
  }

  /** Finds the dropped databases that exist again. The operator creates those of its specs within seconds. */
  async findPresentDatabases(primary: UndoSession): Promise<void> {
    for (const database of this.#recording.databases) {
      const [[, statement] = []] = await primary
        .queryBytes(`SHOW CREATE DATABASE ${quoteName(database.name)}`)
        .catch((error: unknown) => (serverError(error) === ER_BAD_DB ? [] : Promise.reject(error)));
      if (statement && (statement !== database.statement || !this.isCreated(database)))
        this.#present.set(database.name, statement);
    }
  }

  /** Runs the statements that precede the rows, or those that follow them. */
  async run(primary: Primary, isAfterRows: boolean): Promise<void> {
    let due = [...this.#statements.entries()].filter(
      ([index, statement]) => !this.#hasRun(index) && (statement.isAfterRows ?? false) === isAfterRows,
    );
    // A view can need another one, or a function. So repeat those that fail, for as long as others succeed.
    for (let before = Number.POSITIVE_INFINITY; due.length < before; ) {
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

  #temporary(table: TableName): TableName {
    const index = this.#recording.tables.findIndex(({ shape }) => isSameTable(shape, table));
    return { schema: table.schema, name: `_undo_${this.#own.id.slice(0, 8)}_${index}` };
  }

  #creation(subject: DroppedTable): Statement[] {
    const { shape, exactDefaults } = subject;
    const name = bytesOf(quoteTable(this.#temporary(shape)));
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
   * Makes a foreign key refer to its parent's temporary name, if the parent is created too. MySQL 8.4 would
   * not enforce a key whose parent first gets its name in the statement that has renamed the child.
   */
  #toTemporaryParent({ schema }: TableName, definition: Bytes): Bytes {
    return definition.replace(PARENT, (whole, start: Bytes, ownSchema: Bytes | undefined, name: Bytes) => {
      const parent = {
        schema: ownSchema ? unquoted(textOf(ownSchema)) : schema,
        name: unquoted(textOf(name)),
      };
      const isDropped = this.#recording.tables.some(({ shape }) => isSameTable(shape, parent));
      return isDropped ? start + bytesOf(quoteTable(this.#temporary(parent))) : whole;
    });
  }

  /** Adds a column after the last of its predecessors that the table has. */
  async #addColumn(
    db: UndoSession,
    { table, column, predecessors }: DroppedColumn,
    how: string,
  ): Promise<void> {
    const location = this.locationOf(table) ?? table;
    const [present] = await listColumns(db, location.schema, [location.name]);
    const previous = predecessors.findLast((name) => present?.columns.some((one) => one.name === name));
    const place = previous === undefined ? 'FIRST' : `AFTER ${quoteName(previous)}`;
    await db.execute(
      `${bytesOf(`ALTER TABLE ${quoteTable(location)} ADD COLUMN`)} ${column.line} ${bytesOf(place)}, ${how}`,
    );
  }

  #trigger({ shape }: DroppedTable, subject: StoredObject): Statement {
    const temporary = (_: string, start: Bytes): Bytes => `${start}${this.#temporary(shape).name}`;
    return {
      subject,
      isAfterRows: true,
      run: (db) => createStored(db, subject, (text) => text.replace(TRIGGER_TABLE, temporary)),
    };
  }
}

function runOnce(primary: Primary, gtid: string, { run, fallbacks = [] }: Statement): Promise<void> {
  return primary.once(gtid, run).catch((error: unknown) => {
    const fallback = fallbacks.find(({ errors }) => errors.includes(serverError(error) ?? 0));
    return fallback ? primary.once(gtid, fallback.run) : Promise.reject(error);
  });
}

const accountOf = ({ definer }: StoredObject): string =>
  [definer.slice(0, definer.lastIndexOf('@')), definer.slice(definer.lastIndexOf('@') + 1)]
    .map(quoteName)
    .join('@');

async function createStored(
  db: UndoSession,
  object: StoredObject,
  edit = (text: Bytes): Bytes => (object.kind === 'EVENT' ? text.replace(EVENT_STATUS, '$1DISABLE') : text),
): Promise<void> {
  await db.run(`USE ${quoteName(object.schema)}`);
  await asCreated(db, object, (statement) => db.execute(edit(statement)));
}

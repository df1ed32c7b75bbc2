/**
 * Renames the views, routines and events that the mistakes have created or altered, to make room for the old
 * ones. This is called keeping them aside. An object that equals the old one stays as it is.
 */
import type { KeptAside } from '../../api/undo.ts';
import { readStoredObjectsIn, type StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { quoteTable } from '../../mysql/sql/catalog.ts';
import type { UndoSession } from '../base/session.ts';
import { isSameObject, type Recording } from '../record/recording.ts';
import type { Definitions } from './definitions.ts';
import { asideName } from './find-replacements.ts';
import { accountOf, createStored, disabledText, isEnabled, routineNamed } from './stored-objects.ts';

export type Work = (primary: UndoSession) => Promise<unknown>;

/**
 * Returns a text by which two stored objects are compared: the SQL mode and the CREATE statement. In that
 * text, an event is disabled and a routine is called `name`, so that a renamed copy equals its original.
 */
const textOf = (object: StoredObject, name: string): string =>
  `${object.sqlMode} ${routineNamed(disabledText(object, object.statement), name)}`;

export class NewObjects {
  /**
   * The statements that must run next to keep the objects aside, as the last call of `read` has found them.
   */
  statements: readonly Work[] = [];
  readonly #recording: Recording;
  readonly #definitions: Definitions;
  readonly #prefix: string;

  constructor(recording: Recording, definitions: Definitions, prefix: string) {
    [this.#recording, this.#definitions, this.#prefix] = [recording, definitions, prefix];
  }

  /** Returns the objects that are or will be kept aside. */
  async read(db: UndoSession): Promise<KeptAside[]> {
    const { newObjects, objects, enabledEvents } = this.#recording;
    const present: StoredObject[] = [];
    // SHOW CREATE VIEW omits the database from names in the session's current database. The old views were
    // read with qualified names, so switch to another database to get comparable text.
    if (newObjects.length > 0) await db.run('USE mysql');
    for (const schema of new Set(newObjects.map((one) => one.schema)))
      present.push(...(await readStoredObjectsIn(db, schema)));
    const kept: KeptAside[] = [];
    const statements: Work[] = [];
    for (const object of newObjects) {
      const keptAs = asideName(this.#prefix, object.name);
      const [live, copy] = [object, { ...object, name: keptAs }].map((name) =>
        present.find((one) => isSameObject(one, name)),
      );
      const old = objects.find((one) => isSameObject(one, object));
      const isOld =
        live &&
        old &&
        textOf(live, keptAs) === textOf(old, keptAs) &&
        isEnabled(live) === enabledEvents.has(old);
      if (isOld && !copy) this.#definitions.unchanged.add(old);
      const isDue = live && !isOld && !(old && this.#definitions.isCreated(old));
      if (isDue) statements.push(...keepAside(live, copy, keptAs));
      if (isDue || copy)
        kept.push({ kind: KINDS[object.kind], database: object.schema, name: object.name, keptAs });
    }
    this.statements = statements;
    return kept;
  }
}

const KINDS = {
  VIEW: 'view',
  EVENT: 'event',
  PROCEDURE: 'procedure',
  FUNCTION: 'function',
  TRIGGER: 'table',
} as const;

/**
 * Returns the next statements that give the object `live` the name `keptAs`. `copy` is the object that has
 * that name already, if any. MySQL cannot rename a routine, so the first call copies it, and a later call
 * drops the original once it is given an equal copy.
 */
export function keepAside(live: StoredObject, copy: StoredObject | undefined, keptAs: string): Work[] {
  const [name, newName] = [quoteTable(live), quoteTable({ ...live, name: keptAs })];
  const isRoutine = live.kind === 'PROCEDURE' || live.kind === 'FUNCTION';
  if (copy)
    return isRoutine && textOf(live, keptAs) === textOf(copy, keptAs)
      ? [(db) => db.run(`DROP ${live.kind} ${name}`)]
      : [];
  if (isRoutine) return [(db) => createStored(db, live, (text) => routineNamed(text, keptAs))];
  if (live.kind === 'VIEW') return [(db) => db.run(`RENAME TABLE ${name} TO ${newName}`)];
  return [(db) => db.run(`ALTER DEFINER = ${accountOf(live)} EVENT ${name} RENAME TO ${newName} DISABLE`)];
}

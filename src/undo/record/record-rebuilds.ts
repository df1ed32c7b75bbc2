/**
 * Records the mistaken statements with which a dump or a migration tool builds a schema anew. The undo does
 * not revert the contents of what they create, but renames it to make room for the old objects. So only the
 * names of the new objects are recorded.
 */

import { readStoredObjectsIn, type StoredObject } from '../../mysql/copy/read-stored-objects.ts';
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { describeChange, type Mistake, tableOf } from '../base/classify-mistakes.ts';
import { CannotUndo } from '../base/session.ts';
import { readShape } from '../base/table-shape.ts';
import { recordDatabase, recordObjects } from './record-drops.ts';
import { isSameObject, type ObjectName, type Recording } from './recording.ts';

/**
 * Each method is called for a mistake of the kind with its name, before that is applied to the restored copy.
 */
export class RebuildRecorder {
  readonly #recording: Recording;
  /** The stored objects of each database before the first mistake that has changed one of them. */
  readonly #objects = new Map<string, readonly StoredObject[]>();

  constructor(recording: Recording) {
    this.#recording = recording;
  }

  async createTable({ gtid, tables: [table] }: Mistake): Promise<void> {
    const recording = this.#recording;
    // CREATE TABLE IF NOT EXISTS is logged even if the table exists.
    if (!table || recording.isExcluded(table) || (await readShape(recording.workspace.db, table))) return;
    recording.creations.add(gtid);
    recording.newTables.add(quoteTable(table));
  }

  async alterNewTable(mistake: Mistake): Promise<void> {
    for (const { renamedTo, ...change } of mistake.changes) {
      if (this.#recording.isExcluded(tableOf(change))) return;
      this.#assertNew(mistake, tableOf(change));
      if (change.verb === 'TRUNCATE TABLE' || change.alterations?.includes('DROP COLUMN'))
        this.#recording.noteLossIn(tableOf(change));
      if (renamedTo) this.#recording.newTables.add(quoteTable(tableOf(renamedTo)));
    }
  }

  async dropTrigger(mistake: Mistake): Promise<void> {
    const [{ database: schema = '', object = '' } = {}] = mistake.changes;
    const [[name] = []] = await this.#recording.workspace.db.run(
      `SELECT EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = ${quoteText(schema)} AND TRIGGER_NAME = ${quoteText(object)}`,
    );
    if (name) this.#assertNew(mistake, { schema, name });
  }

  async storedObject({ changes }: Mistake): Promise<void> {
    const recording = this.#recording;
    for (const { verb = '', database: schema = '', object: name = '' } of changes) {
      const [action, kind] = verb.split(' ') as [string, ObjectName['kind']];
      const all = this.#objects.get(schema) ?? (await readStoredObjectsIn(recording.workspace.db, schema));
      this.#objects.set(schema, all);
      const object = { kind, schema, name };
      await recordObjects(
        recording,
        all.filter((one) => isSameObject(one, object)),
      );
      if (action !== 'DROP' && !recording.newObjects.some((one) => isSameObject(one, object)))
        recording.newObjects.push(object);
    }
  }

  async database({ changes: [change] }: Mistake): Promise<void> {
    if (change?.verb === 'ALTER DATABASE') await recordDatabase(this.#recording, change.database ?? '');
  }

  #assertNew({ gtid, changes: [change = { kind: 'ddl' }] }: Mistake, table: TableName): void {
    if (!this.#recording.isLeftOut(table))
      throw new CannotUndo(
        `${gtid} has ${describeChange(change)} for ${shownTable(table)}, which the other transactions have not created`,
        'Leave that GTID out, and reverse its statement yourself',
      );
  }
}

/**
 * Records mistaken row changes from their row images in the binary log, on an empty private server. It does
 * so by steps: a step is a run of mistakes that follow each other in the log.
 *
 * The rows get the same IDs as when they are recorded on a restored copy. The IDs decide how a large undo is
 * divided into transactions, and a run that restores may have to resume one that read the log, or vice versa.
 */
import { Permanent } from '../../errors.ts';
import type { RowEvent } from '../../mysql/binlog/read-row-events.ts';
import { type RowImage, rowsIn } from '../../mysql/binlog/row-images.ts';
import type { RowTarget } from '../../mysql/binlog/write-row-events.ts';
import { isSessionError } from '../../mysql/copy/copy-errors.ts';
import { quoteTable, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { serverError } from '../../mysql/sql/classify-errors.ts';
import { messageOf } from '../../util/error-message.ts';
import type { Mistake } from '../base/classify-mistakes.ts';
import { listOf } from '../base/column-sql.ts';
import type { MistakeLog } from '../base/mistake-log.ts';
import { NeedsRestore, NeedsVolume } from '../base/session.ts';
import { sql } from '../base/sql.ts';
import { assertMergeable, type ForeignKey, passiveLines, type TableShape } from '../base/table-shape.ts';
import { ID, WORKSPACE } from '../base/workspace.ts';
import { needInRowsOf, type RowTest } from './need-for-restore.ts';
import type { Step } from './record-rows.ts';
import { type Recording, type RowCopies, storedColumns } from './recording.ts';

/** The primary's definitions, which no statement has changed since the first mistake. */
export interface PresentSchema {
  readonly shapes: ReadonlyMap<string, TableShape | undefined>;
  readonly foreignKeys: readonly ForeignKey[];
}

/** Returns the size of a volume that holds an empty server, and the working tables for this much log. */
export const volumeFor = (loggedBytes: number): number => 2 ** 30 + 12 * loggedBytes;

/** The column that numbers the images in log order. It is even for an old image, and odd for a new one. */
const PLACE = '_undo_place';
const BIGINT = { type: 8, metadata: Buffer.alloc(0) };
/** The errors for a row event whose columns have other types than the table's. */
const WRONG_TYPE_ERRORS = [1677, 13146];

/** The working tables for the logged rows of one table. */
interface Images {
  readonly target: RowTarget;
  /**
   * The name of a table that has, for each row that a step has changed, its ID and the PLACE of its first and
   * of its last image in that step.
   */
  readonly spans: string;
  readonly before: RowCopies;
  readonly after: RowCopies;
}

export class LogRecorder {
  readonly #recording: Recording;
  readonly #schema: PresentSchema;
  readonly #tables = new Map<string, { readonly need: RowTest; readonly images: Images | undefined }>();
  /** The tables that the current step has changed so far, in the order of their first row events. */
  readonly #touched = new Set<Images>();
  #place = 0;
  #firstPlace = 0;

  constructor(recording: Recording, schema: PresentSchema) {
    this.#recording = recording;
    this.#schema = schema;
  }

  /** Throws NeedsRestore, or NeedsVolume if compressed transactions turn out too large for `volumeBytes`. */
  async record(log: MistakeLog, mistakes: readonly Mistake[], volumeBytes: number): Promise<void> {
    await this.#read(log, mistakes, volumeBytes).catch((error: unknown) => {
      if (WRONG_TYPE_ERRORS.includes(serverError(error) ?? 0))
        throw new NeedsRestore('the log has other types of columns than a table has now');
      if (error instanceof Permanent || (isSessionError(error) && error.side === 'target')) throw error;
      throw new NeedsRestore(`the log could not be read: ${messageOf(error)}`);
    });
  }

  async #read(log: MistakeLog, mistakes: readonly Mistake[], volumeBytes: number): Promise<void> {
    const steps = stepsOf(log, mistakes);
    let step: Step | undefined;
    let bytes = 0;
    for await (const event of log.rowEventsOf(mistakes.map(({ gtid }) => gtid))) {
      bytes += event.event.length;
      // Once the volume is too small, only count the remaining bytes, to learn what size the next Job needs.
      if (volumeFor(bytes) > volumeBytes) continue;
      const own = steps.get(`${event.transaction.source}:${event.transaction.number}`);
      if (step && step !== own) await this.#endStep(step);
      step = own;
      this.#recording.workspace.say(
        `reading the mistake from the binary log: ${Math.floor(bytes / 2 ** 20)} MiB`,
      );
      await this.#load(event);
    }
    if (volumeFor(bytes) > volumeBytes) throw new NeedsVolume(volumeFor(bytes));
    if (step) await this.#endStep(step);
  }

  async #load(event: RowEvent): Promise<void> {
    const { map } = event;
    const name = quoteTable({ schema: map.database, name: map.table });
    const table =
      this.#tables.get(name) ?? (await this.#begin({ schema: map.database, name: map.table }, event));
    this.#tables.set(name, table);
    const { need, images } = table;
    if (images) this.#touched.add(images);
    for (const row of rowsIn(event.event, map)) {
      const why = need(event, row);
      if (why) throw new NeedsRestore(why);
      if (images && row.before) await this.#queue(images, row.before, this.#place);
      if (images && row.after) await this.#queue(images, row.after, this.#place + 1);
      this.#place += 2;
    }
  }

  #queue({ target }: Images, image: RowImage, place: number): Promise<void> {
    const value = Buffer.allocUnsafe(8);
    value.writeBigInt64LE(BigInt(place));
    return this.#recording.workspace.db.queueRow(target, { after: [...image, value] });
  }

  async #begin(table: TableName, { map }: RowEvent): Promise<{ need: RowTest; images: Images | undefined }> {
    const recording = this.#recording;
    const { workspace } = recording;
    const shape = this.#schema.shapes.get(quoteTable(table));
    if (!shape) throw new NeedsRestore(`the primary has no table ${shownTable(table)}`);
    const isExcluded = recording.isExcluded(shape);
    const need = needInRowsOf(shape, this.#schema.foreignKeys, isExcluded);
    if (isExcluded) return { need, images: undefined };
    assertMergeable(shape);
    const [model, name, spans] = [
      workspace.newName('model'),
      workspace.newName('images'),
      workspace.newName('spans'),
    ];
    await workspace.db.execute(
      `CREATE TABLE ${model} (${passiveLines(shape).join(', ')}) COLLATE ${shape.collation}`,
    );
    // CREATE TABLE … SELECT turns generated columns into plain ones, so they keep the binary log's values.
    await workspace.db.run(
      `CREATE TABLE ${name} (${PLACE} BIGINT PRIMARY KEY) SELECT ${listOf('', shape.columns)}, 0 AS ${PLACE} FROM ${model}`,
    );
    await workspace.db.run(`CREATE TABLE ${spans} (${ID} BIGINT PRIMARY KEY, first BIGINT, last BIGINT)`);
    const target = { ...map, database: WORKSPACE, table: name, columns: [...map.columns, BIGINT] };
    // Creates the view of the rows as they were before or after their step. A row existed before if its first
    // image is a before image, and exists afterwards if its last image is an after image.
    const viewOf = async (moment: 'before' | 'after'): Promise<RowCopies> => {
      const view = workspace.newName(`recorded_${moment}`);
      const [place, parity] = moment === 'before' ? ['first', 0] : ['last', 1];
      await workspace.db.run(sql`
        CREATE VIEW ${view} AS SELECT span.${ID}, ${listOf('image', storedColumns(shape))}
        FROM ${spans} AS span STRAIGHT_JOIN ${name} AS image ON image.${PLACE} = span.${place}
        WHERE span.${place} % 2 = ${parity}`);
      return { table: view, storedIn: name, shape };
    };
    return { need, images: { target, spans, before: await viewOf('before'), after: await viewOf('after') } };
  }

  /**
   * Gives an ID to each row that the step just loaded has changed, finds that row's first and last image, and
   * adds the step to the recording.
   */
  async #endStep(step: Step): Promise<void> {
    const recording = this.#recording;
    const { db } = recording.workspace;
    await db.sendRows();
    for (const { target, spans, before, after } of this.#touched) {
      const key = listOf('', before.shape.key);
      const firstId = recording.lastId + 1;
      recording.lastId += await db.change(sql`
        INSERT INTO ${spans}
        SELECT ${recording.lastId} + ROW_NUMBER() OVER (ORDER BY ${key}), MIN(${PLACE}), MAX(${PLACE})
        FROM ${target.table} WHERE ${PLACE} >= ${this.#firstPlace} GROUP BY ${key}`);
      for (const { table, shape } of [before, after])
        await recording.assertValidText(
          shape,
          storedColumns(shape),
          `${table} AS t WHERE ${ID} >= ${firstId}`,
        );
      recording.rows.push({ ...step, before, after, firstId, lastId: recording.lastId });
    }
    this.#touched.clear();
    this.#firstPlace = this.#place;
  }
}

/** Returns the step of each mistake by its GTID. Mistakes that follow each other in the log share one. */
function stepsOf(log: MistakeLog, mistakes: readonly Mistake[]): Map<string, Step> {
  const steps = new Map<string, Step>();
  for (const [at, { gtid, time }] of mistakes.entries()) {
    const previous = mistakes[at - 1]?.gtid ?? '';
    steps.set(gtid, (log.areAdjacent(previous, gtid) && steps.get(previous)) || { step: at, time });
  }
  return steps;
}

/**
 * Manages the workspace of an undo: a database on the Job's private server, which is a temporary mysqld in
 * the Job's pod. Its tables are called working tables, and hold the copies of rows on which the undo
 * computes.
 */
import { createReadStream } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LENGTH_AT, MAGIC } from '../../mysql/binlog/event-format.ts';
import { readRowEvents } from '../../mysql/binlog/read-row-events.ts';
import { type RowImage, rowsIn, type TableMap } from '../../mysql/binlog/row-images.ts';
import { binlogStatement } from '../../mysql/binlog/write-row-events.ts';
import { prepareTarget } from '../../mysql/copy/session-variables.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import type { UndoSession } from './session.ts';
import { UTC } from './time-zone.ts';

export const WORKSPACE = 'mysql_operator_undo';
/**
 * The column that numbers the recorded rows. A row's copies from before and after a mistake have the same ID,
 * which is also its key in the table `changes` (merge/changes.ts).
 */
export const ID = '_undo_id';
/**
 * The column that numbers the copies of the primary's present rows. A copy keeps its number while the
 * mistakes are reverted in it, even if its primary key changes.
 */
export const ROW = '_undo_row';

/**
 * Returns the options of the private server. Its binary log serves only to encode rows: MySQL writes them in
 * the form that the primary is then sent.
 */
export const workspaceOptions = (folder: string): string[] => [
  `log_bin = ${join(folder, 'rows')}`,
  ...['binlog_format = ROW', 'binlog_row_image = FULL', 'binlog_checksum = NONE', 'sync_binlog = 0'],
  ...['loose_log_slave_updates = OFF', 'relay_log_purge = OFF', 'max_allowed_packet = 1G'],
  ...['innodb_doublewrite = OFF', 'sort_buffer_size = 32M'],
];

export interface EncodedRow {
  readonly map: TableMap;
  readonly image: RowImage;
}

export class Workspace {
  readonly db: UndoSession;
  readonly say: (progress: string) => void;
  /** The default time zone of the primary. */
  serverZone = UTC;
  readonly #folder: string;
  #tables = 0;
  #format = '';

  private constructor(db: UndoSession, folder: string, say: (progress: string) => void) {
    this.db = db;
    this.#folder = folder;
    this.say = say;
  }

  /** `db` is a session on a server that was started with `workspaceOptions(folder)`. */
  static async open(db: UndoSession, folder: string, say: (progress: string) => void): Promise<Workspace> {
    const workspace = new Workspace(db, folder, say);
    await prepareTarget(db);
    await db.run('SET GLOBAL read_only = OFF');
    // The server needs no redo log, because the Job starts over after a crash.
    await db.run('ALTER INSTANCE DISABLE INNODB REDO_LOG');
    await db.run(
      "SET sql_log_bin = OFF, transaction_isolation = 'READ-COMMITTED', information_schema_stats_expiry = 0",
    );
    await db.run(`CREATE DATABASE ${WORKSPACE}`);
    await db.run(`USE ${WORKSPACE}`);
    const empty = (await readFile(join(folder, await workspace.#nextLog()))).subarray(MAGIC.length);
    workspace.#format = binlogStatement(empty.subarray(0, empty.readUInt32LE(LENGTH_AT)));
    await workspace.announceFormat(db);
    return workspace;
  }

  /**
   * Sends a session the private server's format description event. MySQL needs such an event before it
   * accepts row events in a BINLOG statement. The session can be on any server.
   */
  async announceFormat(session: UndoSession): Promise<void> {
    await session.run(this.#format);
    // A format description event leaves gtid_next undetermined, which fails the next statement.
    await session.run("SET gtid_next = 'AUTOMATIC'");
  }

  /** Returns a name that no working table has yet. */
  newName(purpose: string): string {
    this.#tables += 1;
    return `${purpose}_${this.#tables}`;
  }

  /**
   * Runs each INSERT, and returns its rows as MySQL has logged them. They can be read until the next call.
   */
  async encode(inserts: readonly string[]): Promise<AsyncGenerator<EncodedRow>[]> {
    let file = await this.#nextLog();
    await this.db.run(`PURGE BINARY LOGS TO ${quoteText(file)}`);
    const files: string[] = [];
    for (const insert of inserts) {
      files.push(file);
      await this.db.run('SET sql_log_bin = ON');
      await this.db.run(insert);
      await this.db.run('SET sql_log_bin = OFF');
      file = await this.#nextLog();
    }
    return files.map((name) => insertedRows(join(this.#folder, name)));
  }

  /** Begins a new binary log file, and returns its name. */
  async #nextLog(): Promise<string> {
    await this.db.run('FLUSH BINARY LOGS');
    return String((await this.db.run('SHOW BINARY LOGS')).at(-1)?.[0]);
  }
}

async function* insertedRows(path: string): AsyncGenerator<EncodedRow> {
  for await (const { map, event } of readRowEvents(createReadStream(path)))
    for (const { after = [] } of rowsIn(event, map)) yield { map, image: after };
}

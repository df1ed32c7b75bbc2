/**
 * Applies relay logs on the copy of the data that the Job has restored. If a transaction fails, it tries the
 * same remedies as a restore (src/mysql/scripts/job/replay-errors.sh). It first switches to a single applier
 * worker, and then rewrites a joined DELETE of parents and their children (src/mysql/joined-deletes).
 */
import { createWriteStream } from 'node:fs';
import { mkdir, open, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { describeStop } from '../../backup/restore/explain-stopped-replay.ts';
import { formatGtidSet, type GtidSet } from '../../mysql/gtid.ts';
import type { Candidate } from '../../mysql/joined-deletes/find-candidates.ts';
import { Rewrite } from '../../mysql/joined-deletes/rewrite.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';

/**
 * The transactions that may have a joined DELETE and so may need rewriting, by GTID. Each has the path of its
 * relay log.
 */
export type Candidates = Map<string, Candidate & { readonly path: string }>;

/** A channel's name is also part of the names of its relay logs. */
type Channel = 'restore' | 'rewritten';

const FAILED_TRANSACTION = /failed executing transaction '([\w:-]+)'/;
/**
 * The number of consecutive retries after an applier error that names no GTID. If another relay log follows
 * the failed transaction, the coordinator thread can replace the worker's error by such an error.
 */
const MAX_UNNAMED_FAILURES = 5;

export class Applier {
  readonly #db: UndoSession;
  readonly #files: readonly string[];
  readonly #folder: string;
  readonly #candidates: Candidates;
  #isOpen = false;
  #isSerial = false;

  constructor(db: UndoSession, files: readonly string[], candidates: Candidates) {
    this.#db = db;
    this.#files = files;
    this.#folder = dirname(files[0] ?? '');
    this.#candidates = candidates;
  }

  /** Applies the next transactions of the log, up to the GTID `before` or the end. Throws CannotUndo. */
  async apply(gtids: GtidSet, before: string | undefined): Promise<void> {
    const until = before ? `UNTIL SQL_BEFORE_GTIDS = ${quoteText(before)}` : '';
    // This loop ends because, apart from a bounded number of retries, each further round applies one of
    // `#candidates` in its rewritten form and removes it from that map.
    for (let unnamed = 0; ;) {
      if (!this.#isOpen) await this.#open('restore', this.#files);
      this.#isOpen = true;
      if (await this.#run('restore', formatGtidSet(gtids), until)) return;
      const status = await this.#db.run("SHOW REPLICA STATUS FOR CHANNEL 'restore'");
      const failed = FAILED_TRANSACTION.exec(status.flat().join('\n'))?.[1];
      await this.#close();
      unnamed = failed ? 0 : unnamed + 1;
      if (unnamed > MAX_UNNAMED_FAILURES)
        throw new CannotUndo(`the binary log cannot be replayed in ${formatGtidSet(gtids)}`);
      await this.#getPast(failed);
    }
  }

  /** Prepares the next attempt after a failure. Throws CannotUndo if none can succeed. */
  async #getPast(failed: string | undefined): Promise<void> {
    if (!this.#isSerial) await this.#useOneWorker();
    else if (failed && !(await this.#applyRewritten(failed)))
      throw new CannotUndo((await describeStop(this.#folder, failed)).what);
  }

  async #useOneWorker(): Promise<void> {
    // The variable's name begins with `slave` before 8.0.26.
    const [[name] = []] = await this.#db.run("SHOW VARIABLES LIKE '%parallel_workers'");
    await this.#db.run(`SET GLOBAL ${name} = 1`);
    this.#isSerial = true;
  }

  /**
   * Applies a failed transaction in its rewritten form. Resolves with false if it has no rewritten form with
   * exactly the same effect, or if that form fails too.
   */
  async #applyRewritten(gtid: string): Promise<boolean> {
    const candidate = this.#candidates.get(gtid);
    if (!candidate) return false;
    this.#candidates.delete(gtid);
    const path = join(this.#folder, 'relay-rewritten.000001');
    await using log = await open(candidate.path);
    const rewrite = new Rewrite(log.fd, candidate);
    await pipeline(rewrite.file(), createWriteStream(path, { mode: 0o640 }));
    if (!(await this.#db.number(rewrite.precondition.query))) return false;
    await this.#open('rewritten', [path]);
    const isApplied = await this.#run('rewritten', gtid);
    await this.#db.run("RESET REPLICA ALL FOR CHANNEL 'rewritten'");
    return isApplied;
  }

  async #open(channel: Channel, files: readonly string[]): Promise<void> {
    await writeFile(join(this.#folder, `relay-${channel}.index`), files.map((path) => `${path}\n`).join(''));
    await this.#db.run(
      `CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = ${quoteText(basename(files[0] ?? ''))}, RELAY_LOG_POS = 4, SOURCE_HOST = 'none' FOR CHANNEL '${channel}'`,
    );
  }

  /**
   * Removes the main channel, whose position may be unusable after an error. A new one starts at the first
   * file, and skips applied transactions by their GTIDs.
   */
  async #close(): Promise<void> {
    // Move the relay logs aside, because the reset would delete them.
    const kept = `${this.#folder}.kept`;
    await rename(this.#folder, kept);
    await mkdir(this.#folder, { mode: 0o750 });
    await this.#db.run("RESET REPLICA ALL FOR CHANNEL 'restore'");
    await rm(this.#folder, { recursive: true });
    await rename(kept, this.#folder);
    this.#isOpen = false;
  }

  /** Runs the channel until the server has these transactions. Resolves with false if it stops before. */
  async #run(channel: Channel, gtids: string, until = ''): Promise<boolean> {
    await this.#db.run(`START REPLICA SQL_THREAD ${until} FOR CHANNEL '${channel}'`);
    const isApplied = async (): Promise<boolean> =>
      !(await this.#db.number(`SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(gtids)}, 0.2)`));
    // The restored copy has no performance_schema, so look for the applier among the sessions.
    const threads = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'system user'";
    while (!(await isApplied())) if (!(await this.#db.number(threads))) break;
    await this.#db.run(`STOP REPLICA FOR CHANNEL '${channel}'`);
    return isApplied();
  }
}

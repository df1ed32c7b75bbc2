/**
 * Writes a rewritten form of each transaction with a joined DELETE (src/mysql/joined-deletes). replay.sh
 * turns to it only if the original cannot be applied, so a log that replays by itself is never altered.
 */
import { type FileHandle, open, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Candidate } from '../../mysql/joined-deletes/find-candidates.ts';
import { Rewrite } from '../../mysql/joined-deletes/rewrite.ts';
import { DirtyFiles } from '../repository/dirty-files.ts';

const BATCH_BYTES = 256 * 1024;

/**
 * Fills a folder with these files:
 *
 * - `rewritten` has one small binlog file after another, each with one transaction.
 * - `rewritten.index` has a line for each: its GTID, offset, length and the number of its precondition.
 * - `precondition.N` has the query that must return 1 before the transaction is applied.
 * - `not-rewritten` has the GTIDs of the transactions that did not fit.
 */
export class RewrittenTransactions {
  readonly #folder: string;
  readonly #maxBytes: number;
  readonly #preconditions = new Map<string, number>();
  readonly #dirty = new DirtyFiles();
  #bytes = 0;

  /** Transactions beyond `maxBytes` are not rewritten, because most of them will not need it. */
  constructor(folder: string, maxBytes: number) {
    this.#folder = folder;
    this.#maxBytes = maxBytes;
  }

  /** Adds the candidates of one relay log. Call it for each log, in order. */
  async add(path: string, candidates: readonly Candidate[]): Promise<void> {
    if (candidates.length === 0) return;
    await using log = await open(path);
    await using file = await open(join(this.#folder, 'rewritten'), 'a', 0o640);
    const lines: string[] = [];
    const tooLarge: string[] = [];
    for (const candidate of candidates) {
      const start = this.#bytes;
      const rewrite = new Rewrite(log.fd, candidate);
      // A transaction that cannot be rewritten must not end a restore that may not need that.
      const outcome = await this.#append(file, rewrite).catch(() => 'failed');
      if (outcome === 'too large') tooLarge.push(`${candidate.gtid}\n`);
      if (outcome === 'written') {
        const precondition = await this.#numberOf(rewrite.precondition.query);
        lines.push(`${candidate.gtid} ${start} ${this.#bytes - start} ${precondition}\n`);
      } else if (this.#bytes > start) {
        await file.truncate(start);
        this.#bytes = start;
      }
    }
    await writeFile(join(this.#folder, 'rewritten.index'), lines.join(''), { flag: 'a' });
    await writeFile(join(this.#folder, 'not-rewritten'), tooLarge.join(''), { flag: 'a' });
  }

  /** Appends one transaction. If it is unchanged or does not fit, a part of it may have been written. */
  async #append(file: FileHandle, rewrite: Rewrite): Promise<'written' | 'unchanged' | 'too large'> {
    const batch: Buffer[] = [];
    let bytes = 0;
    const flush = async (): Promise<void> => {
      this.#bytes += bytes;
      await file.appendFile(Buffer.concat(batch.splice(0)));
      await this.#dirty.wrote(join(this.#folder, 'rewritten'), bytes);
      bytes = 0;
    };
    for (const event of rewrite.file()) {
      batch.push(event);
      bytes += event.length;
      if (this.#bytes + bytes > this.#maxBytes) return 'too large';
      if (bytes >= BATCH_BYTES) await flush();
    }
    if (rewrite.hasChanged) await flush();
    return rewrite.hasChanged ? 'written' : 'unchanged';
  }

  async #numberOf(query: string): Promise<number> {
    const known = this.#preconditions.get(query);
    if (known !== undefined) return known;
    const number = this.#preconditions.size;
    this.#preconditions.set(query, number);
    await writeFile(join(this.#folder, `precondition.${number}`), query);
    return number;
  }
}

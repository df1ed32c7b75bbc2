/** Replays the binary log from the first mistake to the last on the restored copy, and stops around each. */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { filterTransactions } from '../../mysql/binlog/filter-transactions.ts';
import { mayHaveStatement, type Transaction } from '../../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { type RowEvent, readRowEvents } from '../../mysql/binlog/read-row-events.ts';
import { StatementBarriers } from '../../mysql/binlog/statement-barriers.ts';
import { describeUnsafeTransaction, lacksRows } from '../../mysql/binlog/unsafe-to-replay.ts';
import { type GtidSet, has, union } from '../../mysql/gtid.ts';
import { CandidateFinder } from '../../mysql/joined-deletes/find-candidates.ts';
import type { Mistake } from '../base/classify-mistakes.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';
import { Applier, type Candidates } from './applier.ts';

/**
 * Transactions that follow each other in the log: one mistaken DDL statement, mistaken row changes, or good
 * transactions. `mistake` is the first of them, and is undefined for good ones.
 */
export interface Stretch {
  readonly first: string;
  readonly gtids: GtidSetBuilder;
  readonly mistake: Mistake | undefined;
  mayHaveDdl: boolean;
}

export interface RelayLogs {
  readonly files: readonly string[];
  readonly stretches: readonly Stretch[];
  readonly candidates: Candidates;
}

/**
 * Writes the transactions that the restored copy lacks, up to the last mistake, as relay logs in `folder`,
 * and divides them into stretches. `segments` read the archived binary log, and `executed` is the copy's GTID
 * set. The files are named like those that a restore replays (src/mysql/scripts/job/replay.sh).
 */
export async function writeStretches(
  segments: readonly (() => AsyncIterable<Uint8Array>)[],
  executed: GtidSet,
  mistakes: readonly Mistake[],
  folder: string,
): Promise<RelayLogs> {
  const missing = new Map(mistakes.map((mistake) => [mistake.gtid, mistake]));
  const stretches: Stretch[] = [];
  const files: string[] = [];
  const candidates: Candidates = new Map();
  const barriers = new StatementBarriers();
  const taken = new GtidSetBuilder();
  const take = ({ source, number }: Transaction, mayBeDdl: boolean): void => {
    const gtid = `${source}:${number}`;
    const mistake = missing.get(gtid);
    missing.delete(gtid);
    const last = stretches.at(-1);
    const continues = last && last.mistake?.kind === mistake?.kind && (mistake?.kind ?? 'rows') === 'rows';
    const stretch = continues
      ? last
      : { first: gtid, gtids: new GtidSetBuilder(), mistake, mayHaveDdl: false };
    if (!continues) stretches.push(stretch);
    stretch.gtids.add(source, number);
    stretch.mayHaveDdl ||= mayBeDdl;
    taken.add(source, number);
  };
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { mode: 0o750 });
  for (const read of segments) {
    const wanted = filterTransactions(
      read(),
      (transaction, event, position) => {
        const { source, number } = transaction;
        // Segments of the archive can overlap, so leave out the transactions taken from an earlier segment.
        const isWanted =
          missing.size > 0 && !has(executed, source, number) && !has(taken.set, source, number);
        if (isWanted) take(transaction, mayHaveStatement(event));
        if (isWanted) barriers.see(event, position);
        return isWanted;
      },
      (unsafe) => {
        if (lacksRows(unsafe)) throw new CannotUndo(`transaction ${describeUnsafeTransaction(unsafe)}`);
      },
    );
    const path = join(folder, `relay-restore.${String(files.length + 1).padStart(6, '0')}`);
    const finder = new CandidateFinder();
    await pipeline(finder.through(wanted), createWriteStream(path, { mode: 0o640 }));
    await barriers.writeTo(path);
    for (const candidate of finder.found) candidates.set(candidate.gtid, { ...candidate, path });
    files.push(path);
  }
  const [lost] = missing.keys();
  if (lost) throw new CannotUndo(`the archive does not lead from the first of the transactions to ${lost}`);
  return { files, stretches, candidates };
}

export class Replay {
  readonly #applier: Applier;
  readonly #logs: RelayLogs;
  readonly #events: AsyncGenerator<RowEvent>;
  #next: RowEvent | undefined;

  constructor(db: UndoSession, logs: RelayLogs) {
    this.#applier = new Applier(db, logs.files, logs.candidates);
    this.#logs = logs;
    this.#events = mistakenRowEvents(logs);
  }

  /** Yields the row events of a stretch of mistakes. Call it for each such stretch, in order. */
  async *rowEventsOf({ gtids }: Stretch): AsyncGenerator<RowEvent> {
    const { set } = gtids;
    for (;;) {
      this.#next ??= (await this.#events.next()).value;
      if (!this.#next || !has(set, this.#next.transaction.source, this.#next.transaction.number)) return;
      yield this.#next;
      this.#next = undefined;
    }
  }

  /** Applies a stretch. Call it for each, in order. */
  async apply(stretch: Stretch): Promise<void> {
    const { stretches } = this.#logs;
    await this.#applier.apply(stretch.gtids.set, stretches[stretches.indexOf(stretch) + 1]?.first);
  }
}

async function* mistakenRowEvents({ files, stretches }: RelayLogs): AsyncGenerator<RowEvent> {
  const sets = stretches.filter(({ mistake }) => mistake?.kind === 'rows').map(({ gtids }) => gtids.set);
  const wanted = union(...sets);
  for (const path of files)
    yield* readRowEvents(
      filterTransactions(createReadStream(path), ({ source, number }) => has(wanted, source, number)),
    );
}

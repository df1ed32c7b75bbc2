/** Replays the binary log from the first mistake to the last on the restored copy, and stops around each. */
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { filterTransactions } from '../../mysql/binlog/filter-transactions.ts';
import { mayHaveStatement, type Transaction } from '../../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { type RowEvent, readRowEvents } from '../../mysql/binlog/read-row-events.ts';
import { describeUnsafeTransaction, lacksRows } from '../../mysql/binlog/unsafe-to-replay.ts';
import { formatGtidSet, type GtidSet, has, union } from '../../mysql/gtid.ts';
import { quoteText } from '../../mysql/sql/quote.ts';
import type { Mistake } from '../base/classify-mistakes.ts';
import { CannotUndo, type UndoSession } from '../base/session.ts';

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
}

/** Writes the transactions that the copy lacks, up to the last mistake, as the relay logs of replay.sh. */
export async function writeStretches(
  segments: readonly (() => AsyncIterable<Uint8Array>)[],
  executed: GtidSet,
  mistakes: readonly Mistake[],
  folder: string,
): Promise<RelayLogs> {
  const missing = new Map(mistakes.map((mistake) => [mistake.gtid, mistake]));
  const stretches: Stretch[] = [];
  const files: string[] = [];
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
      (transaction, event) => {
        const { source, number } = transaction;
        // Segments can overlap, so leave out what an earlier one has.
        const isWanted =
          missing.size > 0 && !has(executed, source, number) && !has(taken.set, source, number);
        if (isWanted) take(transaction, mayHaveStatement(event));
        return isWanted;
      },
      (unsafe) => {
        if (lacksRows(unsafe)) throw new CannotUndo(`transaction ${describeUnsafeTransaction(unsafe)}`);
      },
    );
    const path = join(folder, `relay-restore.${String(files.length + 1).padStart(6, '0')}`);
    await pipeline(wanted, createWriteStream(path, { mode: 0o640 }));
    files.push(path);
  }
  const [lost] = missing.keys();
  if (lost) throw new CannotUndo(`the archive does not lead from the first of the transactions to ${lost}`);
  await writeFile(join(folder, 'relay-restore.index'), files.map((path) => `${path}\n`).join(''));
  return { files, stretches };
}

const CHANNEL = "FOR CHANNEL 'restore'";

export class Replay {
  readonly #db: UndoSession;
  readonly #logs: RelayLogs;
  readonly #events: AsyncGenerator<RowEvent>;
  #next: RowEvent | undefined;
  #isOpen = false;

  constructor(db: UndoSession, logs: RelayLogs) {
    this.#db = db;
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
    const { files, stretches } = this.#logs;
    if (!this.#isOpen)
      await this.#db.run(
        `CHANGE REPLICATION SOURCE TO RELAY_LOG_FILE = ${quoteText(basename(files[0] ?? ''))}, RELAY_LOG_POS = 4, SOURCE_HOST = 'none' ${CHANNEL}`,
      );
    this.#isOpen = true;
    const next = stretches[stretches.indexOf(stretch) + 1];
    const until = next ? `UNTIL SQL_BEFORE_GTIDS = ${quoteText(next.first)}` : '';
    await this.#db.run(`START REPLICA SQL_THREAD ${until} ${CHANNEL}`);
    const wait = `SELECT WAIT_FOR_EXECUTED_GTID_SET(${quoteText(formatGtidSet(stretch.gtids.set))}, 1)`;
    while (await this.#db.number(wait)) {
      // The restored copy has no performance_schema, so look for the applier among the sessions.
      const threads = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE USER = 'system user'";
      if (!(await this.#db.number(threads)) && (await this.#db.number(wait)))
        throw new CannotUndo(`the binary log cannot be replayed from ${stretch.first} on`);
    }
    await this.#db.run(`STOP REPLICA ${CHANNEL}`);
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

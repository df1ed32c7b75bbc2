/**
 * Copies the rows of all tables, several key ranges at once. Each range is verified before it is committed,
 * while both servers still cache its pages.
 */
import { type Range, ranges, WHOLE } from '../../mysql/checksum/split-key-ranges.ts';
import {
  asCopyFailure,
  asJsonCopyFailure,
  CopyFailed,
  withCopyErrors,
} from '../../mysql/copy/copy-errors.ts';
import type { CopySession, Warning } from '../../mysql/copy/raw-bytes-session.ts';
import { quoteTable, shownTable, type Table } from '../../mysql/sql/catalog.ts';
import { shownName } from '../../mysql/sql/quote.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { type SessionPair, streamKeyRange, streamKeyRangeWithSurrogates } from './stream-key-range.ts';
import type { CopyVerdict, VerifyRange } from './verify-range.ts';

export interface InexactColumn {
  readonly schema: string;
  readonly table: string;
  readonly column: string;
}

export interface RowsRequest {
  readonly tables: readonly Table[];
  /**
   * The tables with a full-text index, each of which a single worker copies. After parallel writes to such an
   * index, phrase and ngram searches miss rows.
   */
  readonly withFullText: ReadonlySet<Table>;
  /**
   * The source session that splits tables into key ranges. It needs no snapshot, because the ranges cover
   * every possible key.
   */
  readonly planner: CopySession;
  readonly pairs: readonly SessionPair[];
  readonly prove: VerifyRange;
  readonly say: (line: string) => void;
}

interface Chunk {
  readonly table: Table;
  readonly range: Range;
}

/** The chunks that one worker copies in sequence. */
type Batch = Iterable<Chunk> | AsyncIterable<Chunk>;

/** The interval between progress lines in the log, in milliseconds. */
const PROGRESS_INTERVAL_MS = 10_000;
const TABLE_TIMEOUT_MS = 86_400_000;

export async function copyRows(request: RowsRequest): Promise<InexactColumn[]> {
  const { tables, pairs, say } = request;
  const inexact = new Map<Table, Set<string>>();
  const warned = new Set<Table>();
  const rowsOf = new Map<Table, number>();
  const done = { rows: 0, bytes: 0 };
  const expected = tables.reduce((sum, { rows }) => sum + rows, 0);
  const copied = (): string => `${countWithNoun(done.rows, 'row')} (${Math.round(done.bytes / 2 ** 20)} MiB)`;
  const batches = batchesOf(request);

  async function copy(pair: SessionPair, chunk: Chunk): Promise<void> {
    const { table } = chunk;
    const proof = () => request.prove(pair, table, chunk.range, inexact.get(table));
    const copying = copyChunk(pair, chunk, proof).catch((error: unknown) =>
      Promise.reject(asJsonCopyFailure(error, table)),
    );
    const result = await withCopyErrors(`copying ${shownTable(table)}`, copying);
    rowsOf.set(table, (rowsOf.get(table) ?? 0) + result.rows);
    done.rows += result.rows;
    done.bytes += result.bytes;
    for (const column of result.inexact) inexact.set(table, (inexact.get(table) ?? new Set()).add(column));
    if (result.warnings.length === 0 || warned.has(table)) return;
    warned.add(table);
    say(`${shownTable(table)} gave ${shownWarnings(result.warnings)}, and its checksum was compared`);
  }

  async function work(pair: SessionPair): Promise<void> {
    await pair.source.query('SAVEPOINT unlocked');
    for await (const batch of batches) for await (const chunk of batch) await copy(pair, chunk);
  }

  /**
   * Compares the number of copied rows with the source's count, and copies the table again in one piece if
   * they differ. Checksums cover only the rows that a range finds, and an index on text can miss rows if a
   * collation or invalid bytes sort inconsistently.
   */
  async function complete(pair: SessionPair, table: Table): Promise<void> {
    const rows = rowsOf.get(table) ?? 0;
    if ((await countInSnapshot(pair, table)) === rows) return;
    say(`the ranges of ${shownTable(table)} missed or repeated rows: copying it in one piece`);
    await pair.target.query(`DELETE FROM ${quoteTable(table)}`, TABLE_TIMEOUT_MS);
    done.rows -= rows;
    await copy(pair, { table, range: WHOLE });
  }

  async function copyAll(): Promise<void> {
    await Promise.all(pairs.map(work));
    const doubtful = tables.filter(({ key }) => key?.columns.some(({ collation }) => collation)).values();
    await Promise.all(
      pairs.map(async (pair) => {
        for (const table of doubtful)
          await withCopyErrors(`counting ${shownTable(table)}`, complete(pair, table));
      }),
    );
  }

  const timer = setInterval(
    () => say(`copied ${copied()} of about ${countWithNoun(expected, 'row')}`),
    PROGRESS_INTERVAL_MS,
  );
  await copyAll().finally(() => clearInterval(timer));
  say(`copied and verified ${copied()} of ${countWithNoun(tables.length, 'table')}`);
  return tables.flatMap((table) =>
    table.columns
      .filter(({ name }) => inexact.get(table)?.has(name))
      .map(({ name }) => ({ schema: table.schema, table: table.name, column: name })),
  );
}

async function countInSnapshot({ source }: SessionPair, table: Table): Promise<number> {
  const [[rows] = []] = await source.query(`SELECT COUNT(*) FROM ${quoteTable(table)}`, TABLE_TIMEOUT_MS);
  await source.query('ROLLBACK TO SAVEPOINT unlocked');
  return Number(rows);
}

/**
 * Yields the work for the workers. Tables that only one worker can copy come first, so that none of them runs
 * alone at the end.
 */
async function* batchesOf({ tables, withFullText, planner, say }: RowsRequest): AsyncGenerator<Batch> {
  const isShared = (table: Table): boolean => table.key !== undefined && !withFullText.has(table);
  for (const table of tables.toSorted(
    (a, b) => Number(isShared(a)) - Number(isShared(b)) || b.bytes - a.bytes,
  )) {
    say(`copying ${shownTable(table)}`);
    const chunks = chunksOf(planner, table);
    if (isShared(table)) for await (const chunk of chunks) yield [chunk];
    else yield chunks;
  }
}

async function* chunksOf(planner: CopySession, table: Table): AsyncGenerator<Chunk> {
  try {
    for await (const range of ranges(planner, table)) yield { table, range };
  } catch (error) {
    throw asCopyFailure(error, `cutting ${shownTable(table)} into ranges`);
  }
}

/**
 * Copies one range, and commits it if the checksums match. A warning alone is no failure, because exact
 * values can warn too, as the error value of an ENUM does.
 */
async function copyChunk(pair: SessionPair, { table, range }: Chunk, prove: () => Promise<CopyVerdict>) {
  const { source, target } = pair;
  const attempt = async (carry: typeof streamKeyRangeWithSurrogates) => {
    await target.query('START TRANSACTION');
    const transferred = await carry(pair, table, range);
    const verdict = await prove();
    await target.execute(verdict.kind === 'proven' ? 'COMMIT' : 'ROLLBACK');
    return { ...transferred, verdict };
  };
  const first = await attempt(streamKeyRange);
  const mayHaveSurrogates = first.verdict.kind === 'different' && first.warnings.length > 0;
  const { verdict, ...transferred } = mayHaveSurrogates ? await attempt(streamKeyRangeWithSurrogates) : first;
  if (verdict.kind === 'different') throw different(table, verdict.columns, transferred.warnings);
  // Release the metadata lock. DDL that waits for it would block the source's clients until the copy ends.
  await source.query('ROLLBACK TO SAVEPOINT unlocked');
  return { ...transferred, inexact: verdict.inexact };
}

const shownWarnings = (warnings: readonly Warning[]): string =>
  `warning ${[...new Set(warnings.map(({ code }) => code))].join(', ')}`;

function different(table: Table, columns: readonly string[], warnings: readonly Warning[]): CopyFailed {
  const where = columns.length > 0 ? columns.map(shownName).join(', ') : 'the number of its rows';
  const why =
    warnings.length > 0
      ? `, after ${shownWarnings(warnings)}: correct the values that MySQL no longer accepts on the source`
      : '';
  return new CopyFailed(`the copy of ${shownTable(table)} differs from the source in ${where}${why}`);
}

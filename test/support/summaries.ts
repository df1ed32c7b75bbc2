/** Reads the summaries of a binlog file, and formats their changes for comparison. */
import { Readable } from 'node:stream';
import type { Change } from '../../src/api/history.ts';
import {
  summarizeTransactions,
  type TransactionSummary,
} from '../../src/mysql/binlog/summarize-transactions.ts';

export async function summariesOf(
  chunks: Iterable<Uint8Array> | AsyncIterable<Uint8Array>,
): Promise<TransactionSummary[]> {
  const summaries: TransactionSummary[] = [];
  await summarizeTransactions(Readable.from(chunks), (one) => summaries.push(one));
  return summaries;
}

/** Returns `kind VERB database.table #object`, without the parts that the change lacks. */
export const changeText = ({ kind, verb, database, table, object }: Change): string =>
  [kind, verb, table ? `${database}.${table}` : database, object && `#${object}`].filter(Boolean).join(' ');

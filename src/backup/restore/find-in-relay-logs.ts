/** Looks transactions up in the relay logs on a Job's volume, for a message that names them. */
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { summarizeTransactions, type TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { count, type GtidSet, has } from '../../mysql/gtid.ts';
import type { TableName } from '../../mysql/sql/catalog.ts';

/** Calls `onFound` for each wanted transaction that the remaining files of the folder have. */
export async function findInRelayLogs(
  folder: string,
  wanted: GtidSet,
  onFound: (one: TransactionSummary) => void,
): Promise<void> {
  let left = count(wanted);
  for (const name of (await readdir(folder)).filter((one) => /^relay-restore\.\d+$/.test(one)).sort()) {
    if (left <= 0) return;
    await summarizeTransactions(
      createReadStream(join(folder, name)),
      (one) => {
        left -= 1;
        onFound(one);
      },
      ({ source, number }) => has(wanted, source, number),
    );
  }
}

/** Returns the tables that a transaction changes or renames. A table can appear twice. */
export const tablesOf = ({ changes }: TransactionSummary): TableName[] =>
  changes
    .flatMap((change) => [change, ...(change.renamedTo ? [change.renamedTo] : [])])
    .flatMap(({ database, table }) => (database && table ? [{ schema: database, name: table }] : []));

/** Prepares the replay to leave out the transactions of spec.restore.skipGtids. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { formatGtidSet, type GtidSet, intersection, isEmpty, subtract } from '../../mysql/gtid.ts';
import { quoteTable, type TableName } from '../../mysql/sql/catalog.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { findInRelayLogs, tablesOf } from './find-in-relay-logs.ts';

/**
 * Writes the GTIDs that replay.sh marks as applied, and their tables for `backup report`. `replayed` are the
 * transactions of the relay logs. Resolves with the sentences to append to the restore's message.
 */
export async function skipTransactions(
  { settings: { volume, skipGtids } }: Pick<BackupJobContext, 'settings'>,
  replayed: GtidSet,
  inBackup: GtidSet,
): Promise<string> {
  const skipped = intersection(skipGtids, replayed);
  if (!isEmpty(skipped)) {
    const tables = new Map<string, TableName>();
    await findInRelayLogs(join(volume, SHARED.log), skipped, (one) => {
      for (const table of tablesOf(one)) tables.set(quoteTable(table), table);
    });
    await writeFile(join(volume, SHARED.skipped), formatGtidSet(skipped));
    await writeFile(join(volume, SHARED.skippedTables), JSON.stringify([...tables.values()]));
  }
  const kept = intersection(skipGtids, inBackup);
  const unknown = subtract(subtract(skipGtids, skipped), kept);
  return (
    (isEmpty(kept)
      ? ''
      : ` The backup already has ${formatGtidSet(kept)}, which was therefore not left out.`) +
    (isEmpty(unknown) ? '' : ` The replayed log has no ${formatGtidSet(unknown)} to leave out.`)
  );
}

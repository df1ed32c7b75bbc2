/**
 * Reads which changes a replay with spec.restore.allowMissingRows has passed over. The server logs a warning
 * for each such row. Those warnings can hold row values, so only their GTIDs and table names are taken.
 */
import { existsSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { GtidSetBuilder } from '../../mysql/binlog/gtid-set-builder.ts';
import { count, formatGtidSet } from '../../mysql/gtid.ts';
import { shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { SHARED } from '../job/context-and-shared-paths.ts';
import { listTablesBriefly } from './reached-tables.ts';

export interface PassedOver {
  readonly tables: readonly TableName[];
  /** The text to append to the restore's message. */
  readonly sentences: string;
}

/**
 * MySQL does not quote the names. The first dot is taken to end that of the database, and the first semicolon
 * that of the table, because a row's values can follow it.
 */
const WARNING =
  /^\S+ \d+ \[Warning\] .*? transaction '([\w:-]+):(\d+)'.*? Could not execute \w+ event on table (.*?)\.(.*?); /;

/** Resolves with undefined unless the replay was allowed to pass over changes. */
export async function readPassedOver(
  volume: string,
  say: (text: string) => void,
): Promise<PassedOver | undefined> {
  const path = join(volume, SHARED.warnings);
  if (!existsSync(path)) return undefined;
  const tables = new Map<string, TableName & { rows: number }>();
  const transactions = new GtidSetBuilder();
  let first: string | undefined;
  await using file = await open(path);
  for await (const line of file.readLines()) {
    const [, source, number, schema = '', name = ''] = WARNING.exec(line) ?? [];
    if (!source) continue;
    first ??= `${source}:${number}`;
    transactions.add(source, Number(number));
    const table = tables.get(`${schema}.${name}`) ?? { schema, name, rows: 0 };
    table.rows += 1;
    tables.set(`${schema}.${name}`, table);
  }
  const rest = existsSync(join(volume, SHARED.warningsCut))
    ? ' There were too many warnings to record them all, so other tables may differ too.'
    : ' In any table, an insert may have replaced a row with the same unique key, which MySQL does not report.';
  if (!first) return { tables: [], sentences: rest };
  const found = [...tables.values()];
  for (const table of found) say(`row changes passed over in ${shownTable(table)}: ${table.rows}`);
  say(`these transactions were not applied in full: ${formatGtidSet(transactions.set)}`);
  const total = count(transactions.set);
  const where = total === 1 ? `transaction ${first}` : `${total} transactions from ${first} on`;
  return {
    tables: found,
    sentences: ` Passed over changes to ${listTablesBriefly(found)} in ${where}.${rest}`,
  };
}

/** Explains a replay that has stopped at a transaction which the server cannot apply. */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { microTimestamp } from '../../api/timestamp.ts';
import type { TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import { formatGtidSet, isEmpty, parseGtidSet, union } from '../../mysql/gtid.ts';
import { shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { type BackupJobContext, SHARED } from '../job/context-and-shared-paths.ts';
import { findInRelayLogs, tablesOf } from './find-in-relay-logs.ts';
import { listTablesBriefly, parseCascades, reachedTables } from './reached-tables.ts';

/** What the report needs of a Job. It never accesses the bucket. */
export interface ReportContext extends Pick<BackupJobContext, 'say'> {
  readonly volume: string;
}

export interface StoppedReplay {
  readonly gtid: string;
  /** A clause that names the transaction, its time and its tables. */
  readonly what: string;
  /** The tables that may differ without the transaction. */
  readonly reached: readonly TableName[];
  /** The message of replay.sh, with MySQL's error but no row values. */
  readonly cause: string;
  /** True if the transaction would have been rewritten on a larger volume. */
  readonly lackedRoom: boolean;
}

/** Returns the content of a shared file, or an empty string if no step has written it. */
export async function readShared(volume: string, path: string): Promise<string> {
  return existsSync(join(volume, path)) ? readFile(join(volume, path), 'utf8') : '';
}

/** Describes a transaction of the relay logs in `folder` that cannot be applied. */
export async function describeStop(
  folder: string,
  gtid: string,
): Promise<{ readonly what: string; readonly tables: readonly TableName[] }> {
  const found: TransactionSummary[] = [];
  // A damaged file may be the very cause, which must still be reported.
  await findInRelayLogs(folder, parseGtidSet(gtid), (one) => found.push(one)).catch(() => undefined);
  const tables = found.flatMap(tablesOf);
  const time = found[0] ? `, committed at ${microTimestamp(found[0].committedAt)},` : '';
  const where = tables.length > 0 ? ` to ${listTablesBriefly(tables)}` : '';
  return { what: `transaction ${gtid}${time} cannot be applied${where}`, tables };
}

/** Reads what replay.sh has recorded. Resolves with undefined if the replay has not stopped in that way. */
export async function readStoppedReplay({ volume, say }: ReportContext): Promise<StoppedReplay | undefined> {
  const gtid = (await readShared(volume, SHARED.stoppedAt)).trim();
  if (!gtid) return undefined;
  const { what, tables } = await describeStop(join(volume, SHARED.log), gtid);
  const reached = reachedTables(tables, parseCascades(await readShared(volume, SHARED.cascades)));
  for (const table of reached) say(`${shownTable(table)} may differ without transaction ${gtid}`);
  const lackedRoom = (await readShared(volume, SHARED.notRewritten)).split('\n').includes(gtid);
  return { gtid, what, reached, lackedRoom, cause: await readShared(volume, SHARED.stopCause) };
}

/** Matches MySQL's errors for a missing row and a missing parent. Other errors lose rows if passed over. */
const MISSING_ROW = /Error_code: (MY-00)?(1032|1452)\b/;

/** Returns the message of a restore, with both ways past the transaction. `skipped` is a GTID set. */
export function restoreStopMessage(stop: StoppedReplay, skipped: string): string {
  const earlier = parseGtidSet(skipped);
  const all = formatGtidSet(union(earlier, parseGtidSet(stop.gtid)));
  const dependent =
    isEmpty(earlier) || !MISSING_ROW.test(stop.cause)
      ? ''
      : ' If it needs rows of a transaction that is left out, spec.restore.allowMissingRows passes over all such changes.';
  return (
    `${stop.what}.${moreRoom(stop)} To stop before it, which leaves out all later writes too, set spec.restore.beforeGtid to ${stop.gtid} and remove any targetTime. ` +
    `To leave out only this one, set spec.restore.skipGtids to ${all}${mayDiffer(stop)}.${dependent} Cause: ${stop.cause}`
  );
}

export const verificationStopMessage = (stop: StoppedReplay): string =>
  `${stop.what}: take a backup, from which later times can be restored. Until then, a restore must stop before it with spec.restore.beforeGtid, ` +
  `or leave it out with spec.restore.skipGtids${mayDiffer(stop)}. Cause: ${stop.cause}`;

const moreRoom = ({ lackedRoom }: StoppedReplay): string =>
  lackedRoom
    ? ' The volume had no room to rewrite its deletes, so a larger spec.storage.size may restore it exactly.'
    : '';

const mayDiffer = ({ reached }: StoppedReplay): string =>
  reached.length > 0 ? `; then these tables may differ: ${listTablesBriefly(reached)}` : '';

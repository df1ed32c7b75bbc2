/**
 * Compares the checksums of the live data with those of the restored copy, and builds the verification's
 * result. This file does no I/O.
 */

import { withoutMarkers } from '../../mysql/group/timeline-marker-gtids.ts';
import { parseGtidSet, sameGtids } from '../../mysql/gtid.ts';
import { quoteTable, shownTable } from '../../mysql/sql/catalog.ts';
import { truncateText } from '../../util/truncate-text.ts';
import type { Checksums, TableSum } from '../job/live-table-checksums-file.ts';
import { describeDifference, describeTableNames, firstNames } from '../status/row-comparison-result.ts';
import type { TerminationMessage, Verified } from '../status/termination-message.ts';

export type Restored = Pick<Checksums, 'executed' | 'tables'>;

/**
 * The maximum length of the reason for a skipped comparison. It fits into a termination message even if every
 * character is escaped.
 */
const MAX_MESSAGE_CHARS = 450;

export const notCompared = (backup: Verified, why: string): TerminationMessage => ({
  verified: { ...backup, notCompared: truncateText(why, MAX_MESSAGE_CHARS) },
});

/** Returns the names of the tables whose checksums differ, or that exist on only one side. */
export function differingTables(live: readonly TableSum[], restored: readonly TableSum[]): string[] {
  const unmatched = new Map(restored.map((table) => [quoteTable(table), table]));
  const differing = live.filter((table) => {
    const copy = unmatched.get(quoteTable(table));
    unmatched.delete(quoteTable(table));
    if (!copy) return true;
    return !table.unreadable && !copy.unreadable && copy.checksum !== table.checksum;
  });
  return [...differing, ...unmatched.values()].map(shownTable);
}

/**
 * Returns the executed GTID set without the empty transactions that mark the start of a timeline. The restore
 * adds such a marker to the copy, whose set would otherwise never equal that of the live data.
 */
const writesIn = ({ executed }: Restored) => withoutMarkers(parseGtidSet(executed));

export function verdictOf(backup: Verified, live: Checksums, restored: Restored): TerminationMessage {
  if (!sameGtids(writesIn(live), writesIn(restored)))
    return notCompared(backup, 'the restore has other transactions than the checksums of the live data');
  const { time } = live;
  const names = differingTables(live.tables, restored.tables);
  if (names.length === 0) {
    const unknown = [...live.tables, ...restored.tables].find(({ unreadable }) => unreadable);
    if (unknown) return notCompared(backup, `${shownTable(unknown)} has no checksum: ${unknown.unreadable}`);
    const leftOut = live.tables.filter(({ checksum }) => checksum === undefined).length;
    return { verified: { ...backup, equal: { time, tables: live.tables.length - leftOut, leftOut } } };
  }
  const tables = firstNames(names);
  const count = names.length;
  if (live.hadDdl)
    return notCompared(
      backup,
      `DDL ran during the checksums, and may explain a difference. Verify at a time without DDL to check ${describeTableNames(tables, count)}`,
    );
  const difference = { time, backup: backup.name, count, tables };
  return { failed: { reason: 'VerifyFailed', message: describeDifference(difference), difference } };
}

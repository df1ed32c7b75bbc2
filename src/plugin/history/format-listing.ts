/** Formats the transactions that a search has found, and says which periods it has and has not read. */
import type { Change, History, HistoryGap, HistoryQuery } from '../../api/history.ts';
import { formatBytes } from '../client/progress.ts';
import { table } from '../terminal-format.ts';
import { printable } from './printable.ts';

const describeChange = ({ kind, verb, database, table: name, object }: Change): string =>
  [verb ?? kind, [database, name ?? object].filter(Boolean).join('.')].filter(Boolean).join(' ');

export const describeChanges = (changes: readonly Change[]): string =>
  printable(changes.map(describeChange).join(', ')) || 'none';

const describeGap = ({ from, to, why }: HistoryGap): string =>
  `Gap${from ? ` from ${from}` : ''}${to ? ` until ${to}` : ''}: ${why}`;

export function formatListing(
  { transactions, covered, gaps, isTruncated }: History,
  { limit }: HistoryQuery,
): string[] {
  // The changes come last, because their width varies with the number of tables and the script of the names.
  const rows = transactions.map(({ time, gtid, bytes, changes }) => [
    time,
    gtid,
    bytes < 1_000 ? `${bytes} B` : formatBytes(bytes),
    describeChanges(changes),
  ]);
  const oldest = transactions.at(-1);
  return [
    ...(oldest
      ? table([['TIME', 'GTID', 'SIZE', 'CHANGES'], ...rows]).split('\n')
      : ['No matching transaction was found.']),
    '',
    ...covered.map(
      ({ source, from, to }) =>
        `Searched ${source === 'bucket' ? 'the bucket' : source} from ${from} to ${to}.`,
    ),
    ...(covered.length === 0 ? ['No binary log of that period was found.'] : []),
    ...gaps.map(describeGap),
    ...(isTruncated && oldest
      ? [
          `The list stops at --limit ${limit}. For older transactions, raise it, or set --until-time ${oldest.time}`,
        ]
      : []),
  ];
}

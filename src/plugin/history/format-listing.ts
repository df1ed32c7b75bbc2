/** Formats the transactions that a search has found, and says which periods it has and has not read. */
import type { Change, History, HistoryEntry, HistoryGap } from '../../api/history.ts';
import { microsOf, microTimestamp } from '../../api/timestamp.ts';
import { printable } from '../client/printable.ts';
import { formatBytes } from '../client/progress.ts';
import { table } from '../client/terminal-format.ts';

const nameOf = ({ database, table: name, object }: Omit<Change, 'kind'>): string =>
  [database, name ?? object].filter(Boolean).join('.');

/** Returns the alterations of an ALTER TABLE, with the old and new names in place of a bare rename. */
function alterationsOf({ alterations = [], renamedTo, renamedColumns = [] }: Change): string[] {
  const columns = renamedColumns.map(({ from, to }) => `RENAME COLUMN ${from} TO ${to}`);
  const others = alterations
    .filter((one) => one !== 'RENAME COLUMN' || columns.length === 0)
    .map((one) => (one === 'RENAME TO' && renamedTo ? `${one} ${nameOf(renamedTo)}` : one));
  return [...columns, ...others];
}

function describeChange(change: Change): string {
  const { kind, verb, table: name, object, alterations, renamedTo, columns } = change;
  const words = [verb ?? kind, name && object && `${object} ON`, nameOf(change)];
  if (alterations) words.push(`(${alterationsOf(change).join(', ')})`);
  else if (columns) words.push(`(${columns.join(', ')})`);
  else if (renamedTo) words.push('TO', nameOf(renamedTo));
  return words.filter(Boolean).join(' ');
}

/** A table's new name is also a change of its own, which would only repeat what its rename shows. */
function describeChanges(changes: readonly Change[]): string {
  const newNames = new Set(changes.map(({ renamedTo }) => renamedTo && nameOf(renamedTo)));
  const shown = changes.filter((change) => change.renamedTo || !newNames.has(nameOf(change)));
  return printable(shown.map(describeChange).join(', ')) || 'none';
}

const describeGap = ({ from, to, why }: HistoryGap): string =>
  `Gap${from ? ` from ${from}` : ''}${to ? ` until ${to}` : ''}: ${why}`;

/** How far two pages overlap, because concurrent commits are not logged exactly in order of time. */
const OVERLAP_MICROS = 1_000_000;

function howToSeeOlder(transactions: readonly HistoryEntry[]): string {
  const timeAt = (index: number): number => microsOf(transactions.at(index)?.time ?? '') ?? 0;
  const until = timeAt(-1) + OVERLAP_MICROS;
  const other = until < timeAt(0) ? `set --until-time ${microTimestamp(until)}` : 'narrow the search';
  return `The list stops at --limit ${transactions.length}. For older transactions, raise it, or ${other}`;
}

const rowsIn = (changes: readonly Change[]): string =>
  String(changes.reduce((sum, { rows = 0 }) => sum + rows, 0) || '-');

/** The changes come last, because their width varies with the number and the script of the names. */
const rowOf = ({
  time,
  gtid,
  bytes,
  session,
  changes,
  isUndo,
  isAmbiguous,
  isAbandoned,
}: HistoryEntry): string[] => [
  time,
  // The mark touches the GTID, so that `restore --before` refuses a copy of this column.
  isAmbiguous ? `${gtid}*` : gtid,
  bytes < 1_000 ? `${bytes} B` : formatBytes(bytes),
  String(session ?? '-'),
  rowsIn(changes),
  (isUndo ? 'undo: ' : '') + describeChanges(changes) + (isAbandoned ? ' (not in the present data)' : ''),
];

export function formatListing({ transactions, covered, gaps, notes = [], isTruncated }: History): string[] {
  const rows = [['TIME', 'GTID', 'SIZE', 'SESSION', 'ROWS', 'CHANGES'], ...transactions.map(rowOf)];
  return [
    ...(transactions.length > 0 ? table(rows).split('\n') : ['No matching transaction was found.']),
    '',
    ...(transactions.some(({ isAmbiguous }) => isAmbiguous)
      ? [
          '* Another transaction may have this GTID too. Restore with --at and a time just before it, not with --before.',
        ]
      : []),
    ...covered.map(
      ({ source, from, to }) =>
        `Searched ${source === 'bucket' ? 'the bucket' : source} from ${from} to ${to}.`,
    ),
    ...(covered.length === 0 ? ['No binary log of that period was found.'] : []),
    ...gaps.map(describeGap),
    ...notes.map((note) => `Note: ${note}`),
    ...(isTruncated ? [howToSeeOlder(transactions)] : []),
  ];
}

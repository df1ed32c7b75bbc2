/** Builds the command that restores to before the newest listed transaction, or explains why none can. */
import type { History, HistoryEntry } from '../../api/history.ts';
import { isArchived } from '../../api/mysql.ts';
import { microsOf, microTimestamp, millisOf } from '../../api/timestamp.ts';
import { quoted } from '../client/kubectl.ts';
import type { Source } from '../client/read-source.ts';

/** The length to which the CRD limits the name of a Mysql. */
const MAX_NAME_LENGTH = 40;
const ENDS_XA = /^XA (COMMIT|ROLLBACK)/;

export function suggestUndo({ transactions }: History, source: Source): string[] {
  // The end of an XA transaction names no table, and so passes every filter. Its rows are in an earlier
  // entry, and a restore to a point between the two would leave them locked.
  const newest = transactions.find(({ changes }) => !changes.some(({ verb = '' }) => ENDS_XA.test(verb)));
  if (!newest) return [];
  const { gtid, time } = newest;
  const obstacle = obstacleToRestore(newest, source);
  if (obstacle) return ['', `The state before ${gtid} cannot be restored: ${obstacle}.`];
  const { kubectl, mysql, manifest } = source;
  const { name } = mysql.metadata;
  // Each recovery point needs its own name, or it could be confused with an earlier copy. The commit's
  // microseconds are added, because transaction numbers repeat after a restore or a recreation.
  const suffix = `-before${gtid.split(':').at(-1)}-${time.slice(-7, -1)}`;
  const copy = name.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
  // The user's options are formatted alone, because `typed` would take a `#` in a name for a comment.
  const command = (...words: readonly string[]): string =>
    `  kubectl mysql ${words.map(quoted).join(' ')}${kubectl.typed('')}`;
  return [
    '',
    ...(manifest
      ? [
          `The recovery window of the deleted ${name} is unknown. A restore needs a backup from before its target.`,
        ]
      : []),
    `If the transaction of ${time} is the mistake, restore a new Mysql to just before it:`,
    command(
      'restore',
      name,
      copy,
      ...recoveryPointBefore(newest),
      // A scheduled event would change the copy before it is read, and may itself be the mistake.
      '--events-off',
      ...(manifest ? [`--filename=${manifest}`] : []),
    ),
  ];
}

/** A target time is inclusive, so it must be a microsecond before the commit. */
const recoveryPointBefore = ({ gtid, time, isAmbiguous }: HistoryEntry): readonly string[] =>
  isAmbiguous ? ['--at', microTimestamp((microsOf(time) ?? 0) - 1)] : ['--before', gtid];

function obstacleToRestore({ time }: HistoryEntry, { mysql, manifest }: Source): string | undefined {
  const { name } = mysql.metadata;
  if (!mysql.spec.backup) return `${name} has no spec.backup`;
  if (!isArchived(mysql)) return 'the binary log is not archived, because spec.backup.continuous is false';
  if (manifest) return undefined;
  const first = mysql.status?.backup?.firstRecoverabilityPoint;
  if (!first) return `${name} has no backup yet`;
  return millisOf(time) < millisOf(first) ? `the recovery window begins at ${first}` : undefined;
}

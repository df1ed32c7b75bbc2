/**
 * Says how to go on from a listing: with an undo or a restore, as far as each can work. The commands have a
 * real GTID only if one transaction has matched, because the newest of several is rarely the mistake.
 */
import type { History, HistoryEntry } from '../../api/history.ts';
import { mistakeKindOf, ownChanges } from '../../api/mistake-kind.ts';
import { isArchived, isFollower } from '../../api/mysql.ts';
import { microsOf, microTimestamp, millisOf } from '../../api/timestamp.ts';
import { SYSTEM_SCHEMAS } from '../../mysql/sql/catalog.ts';
import { quoted } from '../client/kubectl.ts';
import type { Source } from '../client/read-source.ts';

/** The length to which the CRD limits the name of a Mysql. */
const MAX_NAME_LENGTH = 40;
const ENDS_XA = /^XA (COMMIT|ROLLBACK)/;

export function suggestUndo({ transactions, isTruncated }: History, source: Source): string[] {
  // The end of an XA transaction names no table, and so passes every filter. Its rows are in an earlier
  // entry, and a restore to a point between the two would leave them locked.
  const listed = transactions.filter(({ changes }) => !changes.some(({ verb = '' }) => ENDS_XA.test(verb)));
  const [first] = listed;
  if (!first) return [];
  const only = transactions.length === 1 && !isTruncated ? first : undefined;
  const restorable = listed.filter((one) => !obstacleToRestore(one, source));
  const obstacle = listed.map((one) => obstacleToRestore(one, source)).find(Boolean);
  if (restorable.length === 0)
    return listed.some((one) => isOnlyRows(one) && !obstacleToUndo(one, source))
      ? [
          '',
          ...undoAdvice(only, source),
          `That works only if the binary log has all old values. No restore is possible: ${obstacle}.`,
        ]
      : ['', `Neither an undo nor a restore is possible: ${obstacle}.`];
  const obstacles = restorable.map((one) => obstacleToUndo(one, source));
  const canUndo = obstacles.includes(undefined);
  const { name } = source.mysql.metadata;
  return [
    '',
    ...(canUndo
      ? undoAdvice(only, source)
      : [`An undo is not possible: ${[...new Set(obstacles)].join('; ')}.`]),
    ...restoreAdvice(only, restorable, canUndo, source),
    ...(obstacle ? [`Older transactions are out of reach of a restore, because ${obstacle}.`] : []),
    ...(source.manifest
      ? [
          `The recovery window of the deleted ${name} is unknown. A restore needs a backup from before its target.`,
        ]
      : []),
  ];
}

const isOnlyRows = ({ changes }: HistoryEntry): boolean =>
  changes.every((one) => mistakeKindOf(one) === 'rows');

const undoAdvice = (only: HistoryEntry | undefined, source: Source): string[] => [
  only
    ? 'If this is the mistake, undo it. Later writes stay, and you see a plan before anything changes:'
    : 'Choose the GTIDs of the mistake, and undo them. Later writes stay, and you see a plan before anything changes:',
  command(source, 'undo', source.mysql.metadata.name, only?.gtid ?? 'GTID...'),
];

function restoreAdvice(
  only: HistoryEntry | undefined,
  restorable: readonly HistoryEntry[],
  isAlternative: boolean,
  source: Source,
): string[] {
  const { mysql, manifest } = source;
  const { name } = mysql.metadata;
  const anyPoint = restorable.every(({ isAmbiguous }) => isAmbiguous)
    ? ['--at', 'TIME']
    : ['--before', 'GTID'];
  const target = only ? 'this transaction' : 'the first transaction of the mistake';
  return [
    `${isAlternative ? 'Or' : 'You can'} restore a new Mysql to just before ${target}:`,
    command(
      source,
      'restore',
      name,
      ...(only ? [nameOfCopy(name, only), ...recoveryPointBefore(only)] : ['NEW_NAME', ...anyPoint]),
      // A scheduled event would change the copy before it is read, and may itself be the mistake.
      '--events-off',
      ...(manifest ? [`--filename=${manifest}`] : []),
    ),
  ];
}

/** The user's options are formatted alone, because `typed` would take a `#` in a name for a comment. */
const command = ({ kubectl }: Source, ...words: readonly string[]): string =>
  `  kubectl mysql ${words.map(quoted).join(' ')}${kubectl.typed('')}`;

/**
 * Each recovery point needs its own name, or it could be confused with an earlier copy. The commit's
 * microseconds are added, because transaction numbers repeat after a restore or a recreation.
 */
function nameOfCopy(name: string, { gtid, time }: HistoryEntry): string {
  const suffix = `-before${gtid.split(':').at(-1)}-${time.slice(-7, -1)}`;
  return name.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
}

/** A target time is inclusive, so it must be a microsecond before the commit. */
const recoveryPointBefore = ({ gtid, time, isAmbiguous }: HistoryEntry): readonly string[] =>
  isAmbiguous ? ['--at', microTimestamp((microsOf(time) ?? 0) - 1)] : ['--before', gtid];

/** Returns what prevents an undo although a restore is possible. */
function obstacleToUndo(
  { changes, isAmbiguous, isAbandoned }: HistoryEntry,
  { mysql, manifest }: Source,
): string | undefined {
  const { name } = mysql.metadata;
  if (manifest) return `${name} is deleted`;
  if (isFollower(mysql)) return `${name} follows another server, and is read-only`;
  if (isAbandoned) return 'the transaction is not in the present data';
  if (isAmbiguous) return 'a GTID that is marked with * may name two transactions';
  const own = ownChanges(changes);
  if (!own.every(mistakeKindOf))
    return 'it covers only row changes in row format, TRUNCATE, DROP TABLE, DROP DATABASE, DROP COLUMN and renames';
  return own.some(({ database = '' }) => SYSTEM_SCHEMAS.includes(database))
    ? 'it does not change the tables of MySQL or the operator'
    : undefined;
}

function obstacleToRestore({ time }: HistoryEntry, { mysql, manifest }: Source): string | undefined {
  const { name } = mysql.metadata;
  if (!mysql.spec.backup) return `${name} has no spec.backup`;
  if (!isArchived(mysql)) return 'the binary log is not archived, because spec.backup.continuous is false';
  if (manifest) return undefined;
  const first = mysql.status?.backup?.firstRecoverabilityPoint;
  if (!first) return `${name} has no backup yet`;
  return millisOf(time) < millisOf(first) ? `the recovery window begins at ${first}` : undefined;
}

/** Builds the commands that undo the newest listed transaction, or explains why no restore can. */
import type { History, HistoryEntry, HistoryQuery } from '../../api/history.ts';
import { isArchived, isFollower } from '../../api/mysql.ts';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import { microsOf, microTimestamp, millisOf } from '../../api/timestamp.ts';
import { quoted } from '../client/kubectl.ts';
import type { Source } from '../client/read-source.ts';
import { printable } from './printable.ts';

/** The length to which the CRD limits the name of a Mysql. */
const MAX_NAME_LENGTH = 40;
/** The schemas that `import` must not replace. */
const OWN_SCHEMAS: ReadonlySet<string> = new Set(['mysql', OWNERS_SCHEMA]);
/** Matches the statements that lose no rows, so that replacing their table could only do harm. */
const NOT_UNDONE_BY_COPY = /^(CREATE|RENAME|ANALYZE|OPTIMIZE|DROP INDEX|DROP TEMPORARY)/;
const ENDS_XA = /^XA (COMMIT|ROLLBACK)/;

export function suggestUndo({ transactions }: History, query: HistoryQuery, source: Source): string[] {
  // The end of an XA transaction names no table, and so passes every filter. Its rows are in an earlier
  // entry, and a restore to a point between the two would leave them locked.
  const newest = transactions.find(({ changes }) => !changes.some(({ verb = '' }) => ENDS_XA.test(verb)));
  if (!newest) return [];
  const { gtid, time, changes } = newest;
  const obstacle = obstacleToRestore(newest, source);
  if (obstacle) return ['', `The state before ${gtid} cannot be restored: ${obstacle}.`];
  const { kubectl, mysql, manifest } = source;
  const { name } = mysql.metadata;
  // Each recovery point needs its own name, or the export could read an earlier copy. The commit's
  // microseconds are added, because transaction numbers repeat after a restore or a recreation.
  const suffix = `-before${gtid.split(':').at(-1)}-${time.slice(-7, -1)}`;
  const copy = name.slice(0, MAX_NAME_LENGTH - suffix.length) + suffix;
  // The user's options are formatted alone, because `typed` would take a `#` in a name for a comment.
  const command = (...words: readonly string[]): string =>
    `  kubectl mysql ${words.map(quoted).join(' ')}${kubectl.typed('')}`;
  const restore = [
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
      // A scheduled event would change the copy before it is exported, and may itself be the mistake.
      '--events-off',
      ...(manifest ? [`--filename=${manifest}`] : []),
    ),
  ];
  const found = tablesToCopy(newest, query);
  if (!found || manifest || newest.isAbandoned || isFollower(mysql)) return restore;
  const { database, tables } = found;
  const isPartial = changes.some(
    (change) => change.database !== database || !tables.includes(change.table ?? ''),
  );
  const selection = [`--database=${database}`, ...tables.map((table) => `--table=${table}`)];
  // Only the commands name tables, because a shell would expand a name in a sentence pasted with them.
  return [
    ...restore,
    '',
    ...(mysql.spec.size === 0 ? [`${name} is hibernated: raise its spec.size before the next step.`] : []),
    ...(isPartial ? ['The transaction has changed more than the next step copies.'] : []),
    'Check the restored data. Foreign keys are neither followed nor checked: add a --table for each related table.',
    `Then copy back. This REPLACES each table and its triggers in ${name}, and loses all later changes to them:`,
    // If the export refuses to overwrite an older file, that file must not be imported.
    `${command('export', copy, `${copy}.sql`, ...selection)} &&`,
    command('import', name, `${copy}.sql`, `--database=${database}`),
  ];
}

/** A target time is inclusive, so it must be a microsecond before the commit. */
const recoveryPointBefore = ({ gtid, time, isAmbiguous }: HistoryEntry): readonly string[] =>
  isAmbiguous ? ['--at', microTimestamp((microsOf(time) ?? 0) - 1)] : ['--before', gtid];

/** Compares names without regard to case, as the search does. */
const isSameName = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase();

function obstacleToRestore({ time }: HistoryEntry, { mysql, manifest }: Source): string | undefined {
  const { name } = mysql.metadata;
  if (!mysql.spec.backup) return `${name} has no spec.backup`;
  if (!isArchived(mysql)) return 'the binary log is not archived, because spec.backup.continuous is false';
  if (manifest) return undefined;
  const first = mysql.status?.backup?.firstRecoverabilityPoint;
  if (!first) return `${name} has no backup yet`;
  return millisOf(time) < millisOf(first) ? `the recovery window begins at ${first}` : undefined;
}

/**
 * Returns the changed tables that the user has asked about and that a copy would repair, from the first such
 * database. One table would not do, because a cascade logs the child's rows before the parent's.
 */
function tablesToCopy(
  { changes }: HistoryEntry,
  query: HistoryQuery,
): { readonly database: string; readonly tables: readonly string[] } | undefined {
  const found = changes.flatMap(({ kind, verb = '', database, table }, index) => {
    // A further name in ALTER TABLE is usually the table's new one, which the restored Mysql lacks.
    if (verb === 'ALTER TABLE' && index > 0) return [];
    if (!database || !table || OWN_SCHEMAS.has(database) || NOT_UNDONE_BY_COPY.test(verb)) return [];
    const isAskedFor =
      isSameName(query.database ?? database, database) &&
      (query.tables?.some((one) => isSameName(one, table)) ?? true) &&
      (query.kinds?.some((one) => one === kind) ?? true);
    // A name with control characters cannot be printed as a shell would need it.
    return isAskedFor && printable(database + table) === database + table ? [{ database, table }] : [];
  });
  const database = found[0]?.database;
  const tables = new Set(found.filter((one) => one.database === database).map(({ table }) => table));
  return database ? { database, tables: [...tables] } : undefined;
}

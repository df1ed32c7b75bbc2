/** Decides from the summaries in the binary log how each mistake is undone, or why it cannot be. */
import type { Change, HistoryEntry } from '../../api/history.ts';
import { type MistakeKind, mistakeKindOf, ownChanges } from '../../api/mistake-kind.ts';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import type { UndoTable } from '../../api/undo.ts';
import { formatGtidSet, parseGtidSet } from '../../mysql/gtid.ts';
import { quoteTable, SYSTEM_SCHEMAS, shownTable, type TableName } from '../../mysql/sql/catalog.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { CannotUndo } from './session.ts';

/**
 * The kinds of statement with which a dump or a migration tool builds a schema anew. An undo accepts them
 * only if the transactions to undo also drop a table and create it again.
 */
type RebuildKind = 'createTable' | 'alterNewTable' | 'dropTrigger' | 'storedObject' | 'database';

export interface Mistake extends Pick<HistoryEntry, 'gtid' | 'time' | 'bytes' | 'changes'> {
  readonly kind: MistakeKind | RebuildKind;
  /** The tables that it names. For a statement about a database, the one entry has an empty name. */
  readonly tables: readonly TableName[];
}

export interface Classified {
  readonly mistakes: readonly Mistake[];
  /** Says which of the transactions are left out, in whole sentences. */
  readonly notes: readonly string[];
}

export const tableOf = ({ database = '', table = '' }: Partial<UndoTable>): TableName => ({
  schema: database,
  name: table,
});

export const describeChange = ({ verb = 'a change of an unknown kind', alterations }: Change): string =>
  alterations ? `${verb} with ${alterations.join(', ')}` : verb;

const gtidSetOf = (entries: readonly Pick<HistoryEntry, 'gtid'>[]): string =>
  formatGtidSet(parseGtidSet(entries.map(({ gtid }) => gtid).join()));

const isOfOperator = ({ changes }: HistoryEntry): boolean =>
  changes.length > 0 && changes.every(({ database }) => database === OWNERS_SCHEMA);

/** Matches the verbs and alterations that change neither rows nor definitions. */
const WITHOUT_EFFECT = /^((ANALYZE|OPTIMIZE) TABLE|\w+ TEMPORARY TABLE|FLUSH|(DIS|EN)ABLE KEYS)$/;

export const hasNoEffect = ({ changes }: Pick<HistoryEntry, 'changes'>): boolean =>
  changes.length > 0 &&
  changes.every(({ verb = '', alterations = [verb] }) =>
    alterations.every((one) => WITHOUT_EFFECT.test(one)),
  );

/**
 * Returns the transactions to undo as mistakes, each with its kind. It leaves out the operator's own
 * transactions, and those without an effect. `entries` must be in log order. Throws CannotUndo if any is of a
 * kind that cannot be undone.
 */
export function classify(entries: readonly HistoryEntry[]): Classified {
  const ambiguous = entries.find(({ isAmbiguous }) => isAmbiguous);
  if (ambiguous)
    throw new CannotUndo(
      `${ambiguous.gtid} may name two transactions, or is not in the present data`,
      'Restore to a time just before the mistake instead, with kubectl mysql restore --at TIME',
    );
  const ofOperator = entries.filter(isOfOperator);
  const chosen = entries.filter((entry) => !isOfOperator(entry) && !hasNoEffect(entry));
  const created = replacesTable(chosen) ? new Set<string>() : undefined;
  const mistakes = chosen.map(({ gtid, time, bytes, changes }) => {
    const own = ownChanges(changes);
    const kind = (created && rebuildKindOf(own, created)) ?? kindOf(own);
    return { gtid, time, bytes, changes, kind, tables: own.map(tableOf) };
  });
  const isOnlyRenames = mistakes.every(({ kind }) => kind === 'rename');
  const obstacles = mistakes.map((mistake) => obstacleIn(mistake, isOnlyRenames));
  const obstacle = obstacles.find(Boolean);
  if (obstacle) {
    const rest = gtidSetOf(mistakes.filter((_, at) => !obstacles[at]));
    throw rest
      ? new CannotUndo(obstacle, `To undo the other transactions, pass only ${rest}`)
      : new CannotUndo(obstacle);
  }
  return {
    mistakes: mistakes.flatMap(({ kind, ...rest }) => (kind ? { kind, ...rest } : [])),
    notes:
      ofOperator.length > 0
        ? [`The undo leaves out the operator's own transactions, ${gtidSetOf(ofOperator)}.`]
        : [],
  };
}

/**
 * Returns the kind of mistake that a transaction with these changes is, or undefined if any of them has no
 * such kind. A transaction without changes has the kind `rows`.
 */
function kindOf(changes: readonly Change[]): MistakeKind | undefined {
  const kinds = changes.map(mistakeKindOf);
  return kinds.includes(undefined) ? undefined : (kinds[0] ?? 'rows');
}

function obstacleIn(
  { gtid, kind, changes, tables }: Omit<Mistake, 'kind'> & { readonly kind: Mistake['kind'] | undefined },
  isOnlyRenames: boolean,
): string | undefined {
  const unknown = kind ? undefined : changes.find((change) => !mistakeKindOf(change));
  if (unknown)
    return `${gtid} has ${describeChange(unknown)}. An undo covers row changes in row format, TRUNCATE, DROP TABLE, DROP DATABASE, DROP COLUMN, renames, and tables that were dropped and created again`;
  const system = tables.find(({ schema }) => SYSTEM_SCHEMAS.includes(schema));
  if (system) return `${gtid} changes ${shownTable(system)}, which belongs to MySQL or the operator`;
  return kind === 'rename' && !isOnlyRenames
    ? `${gtid} is a rename, which can only be undone by itself`
    : undefined;
}

/** True if one of the transactions creates a table that an earlier one has dropped. */
function replacesTable(entries: readonly HistoryEntry[]): boolean {
  const dropped = new Set<string>();
  for (const change of entries.flatMap(({ changes }) => changes)) {
    const table = tableOf(change);
    if (change.verb === 'DROP TABLE' || change.verb === 'DROP DATABASE') dropped.add(quoteTable(table));
    const isDropped = dropped.has(quoteTable(table)) || dropped.has(quoteTable({ ...table, name: '' }));
    if (change.verb === 'CREATE TABLE' && isDropped) return true;
  }
  return false;
}

/**
 * Returns the `RebuildKind` of a transaction with these changes, or undefined if it has none. `created` has
 * the quoted names of the tables that earlier mistakes have created, and this function adds the new ones.
 */
function rebuildKindOf(changes: readonly Change[], created: Set<string>): RebuildKind | undefined {
  const [first] = changes;
  const { verb = '' } = first ?? {};
  if (first?.kind !== 'ddl' || changes.some(({ database }) => database === undefined)) return undefined;
  if (/^(CREATE|ALTER|DROP) (VIEW|PROCEDURE|FUNCTION|EVENT)$/.test(verb)) return 'storedObject';
  if (/^(CREATE|ALTER) DATABASE$/.test(verb)) return 'database';
  if (verb === 'DROP TRIGGER') return 'dropTrigger';
  if (verb === 'CREATE TABLE') {
    created.add(quoteTable(tableOf(first)));
    return 'createTable';
  }
  // EXCHANGE PARTITION is left out, because it can move rows out of a table that the mistakes did not create.
  if (verb === 'DROP TABLE' || first.alterations?.includes('EXCHANGE PARTITION')) return undefined;
  for (const change of changes) {
    if (!created.has(quoteTable(tableOf(change)))) return undefined;
    if (change.renamedTo) created.add(quoteTable(tableOf(change.renamedTo)));
  }
  return 'alterNewTable';
}

/** Returns the statement that reverses a transaction of the kind `rename`. */
export function reverseOfRename({ changes }: Pick<HistoryEntry, 'changes'>): string {
  const [first] = changes;
  if (first?.verb !== 'ALTER TABLE') {
    const pairs = changes.flatMap((change) =>
      change.renamedTo ? [`${quoteTable(tableOf(change.renamedTo))} TO ${quoteTable(tableOf(change))}`] : [],
    );
    return `RENAME TABLE ${pairs.toReversed().join(', ')};`;
  }
  const { renamedTo, renamedColumns = [] } = first;
  const clauses = [
    ...renamedColumns.map(({ from, to }) => `RENAME COLUMN ${quoteName(to)} TO ${quoteName(from)}`),
    ...(renamedTo ? [`RENAME TO ${quoteTable(tableOf(first))}`] : []),
  ];
  return `ALTER TABLE ${quoteTable(tableOf(renamedTo ?? first))} ${clauses.join(', ')};`;
}

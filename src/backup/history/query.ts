/** Parses the query of `backup history`, and decides which transactions match it. This file does no I/O. */
import {
  CHANGE_KINDS,
  type Change,
  type ChangeKind,
  type HistoryEntry,
  type HistoryQuery,
  MAX_LIMIT,
} from '../../api/history.ts';
import { OWNERS_SCHEMA } from '../../api/operator-account-names.ts';
import { microsOf } from '../../api/timestamp.ts';
import { Permanent } from '../../errors.ts';
import type { TransactionSummary } from '../../mysql/binlog/summarize-transactions.ts';
import type { GtidSet } from '../../mysql/gtid.ts';
import { isRecord } from '../../util/is-record.ts';
import { type Check, isLength, isNonEmptyText } from '../repository/validate-json-document.ts';
import type { LogPart } from './log-part.ts';

/** A query whose times are in microseconds since 1970. An open end is infinite. */
export type Query = Omit<HistoryQuery, 'since' | 'until'> & {
  readonly since: number;
  readonly until: number;
  /** If set, exactly these transactions match, whatever they have changed. */
  readonly gtids?: GtidSet;
  /** The transactions that an earlier search has read, and that this one leaves out. */
  readonly searched?: GtidSet;
  /**
   * Receives each transaction of the present data that the search reads, whether it matches or not. The parts
   * come newest first, and the transactions of one part in log order. A part that fails may come again.
   */
  readonly onRead?: (one: TransactionSummary, part: LogPart) => void;
  /** The `rowChangeKey` of each change that matches too, because it can cascade into the selected tables. */
  readonly cascading?: ReadonlySet<string>;
};

export interface RowChange {
  readonly kind: ChangeKind;
  readonly database: string;
  readonly table: string;
}

export const rowChangeKey = ({ kind, database = '', table = '' }: Change): string =>
  [kind, foldCase(database), foldCase(table)].join('\0');

const isTime: Check = (value) => typeof value === 'string' && microsOf(value) !== undefined;
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);

const FIELDS: Readonly<Record<keyof HistoryQuery, readonly [Check, string]>> = {
  since: [isTime, 'a time like 2026-12-17T04:00:00Z'],
  until: [isTime, 'a time like 2026-12-17T04:00:00Z'],
  database: [isNonEmptyText, 'a name'],
  tables: [listOf(isNonEmptyText), 'a list of names'],
  kinds: [
    listOf((value) => CHANGE_KINDS.some((kind) => kind === value)),
    `a list of ${CHANGE_KINDS.join(', ')}`,
  ],
  columns: [listOf(isNonEmptyText), 'a list of names'],
  sessions: [listOf(isLength), 'a list of whole numbers'],
  minBytes: [isLength, 'a whole number'],
  limit: [
    (value) => isLength(value) && Number(value) >= 1 && Number(value) <= MAX_LIMIT,
    `from 1 to ${MAX_LIMIT}`,
  ],
};

/** Parses the value of HISTORY_QUERY. Throws Permanent, naming the field to correct. */
export function parseQuery(text: string | undefined): Query {
  const query = jsonIn(text ?? '');
  assertQuery(query);
  const since = microsOf(query.since ?? '') ?? Number.NEGATIVE_INFINITY;
  const until = microsOf(query.until ?? '') ?? Number.POSITIVE_INFINITY;
  if (since > until) throw new Permanent('since in HISTORY_QUERY must not be later than until');
  return { ...query, since, until };
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function assertQuery(query: unknown): asserts query is HistoryQuery {
  if (!isRecord(query) || query.limit === undefined)
    throw new Permanent('HISTORY_QUERY must be JSON like {"limit":50}');
  const unknown = Object.keys(query).find((field) => !Object.hasOwn(FIELDS, field));
  if (unknown !== undefined)
    throw new Permanent(
      `HISTORY_QUERY has the unknown field "${unknown}": use the plugin of the operator's version`,
    );
  for (const [field, [isValid, expected]] of Object.entries(FIELDS)) {
    if (field in query && !isValid(query[field]))
      throw new Permanent(`${field} in HISTORY_QUERY must be ${expected}`);
  }
}

/**
 * True if a transaction passes all filters but the period and the columns. In doubt it passes, as it may be
 * the mistake. If its session is not known yet, the caller must check that.
 */
export function matches(query: Query, { bytes, changes, session }: Summary): boolean {
  const { minBytes = 0, sessions, columns, cascading } = query;
  if (bytes < minBytes || (session !== undefined && sessions?.length && !sessions.includes(session)))
    return false;
  if (columns?.length) return changes.some((change) => change.kind === 'update' && isSelected(query, change));
  return changes.some((change) => isSelected(query, change) || cascading?.has(rowChangeKey(change)));
}

type Summary = Pick<HistoryEntry, 'bytes' | 'changes'> & { readonly session?: number | undefined };

/** True if a change passes the filters by kind, database and table. */
export const isSelected = (query: Query, change: Change): boolean =>
  isOfKind(query, change) && isInDatabase(query, change) && isOfTable(query, change);

/**
 * Matches the verbs that name no table because they change none, unlike DROP DATABASE. The rows before an XA
 * PREPARE or a ROLLBACK are changes of their own in the same transaction.
 */
const CHANGES_NO_TABLE =
  /^(GRANT|REVOKE|FLUSH|ROLLBACK|XA PREPARE|(CREATE|ALTER) DATABASE)\b|\b(USER|ROLE|PASSWORD)$/;

function isOfKind({ kinds }: Query, change: Change): boolean {
  if (!kinds?.length) return true;
  if (change.kind === 'other') return mayChangeAnyTable(change);
  return kinds.includes(change.kind) || (kinds.includes('delete') && truncates(change));
}

const truncates = ({ verb, alterations = [] }: Change): boolean =>
  verb === 'TRUNCATE TABLE' || alterations.includes('TRUNCATE PARTITION');

function isInDatabase({ database }: Query, change: Change): boolean {
  if (database === undefined) return change.database !== OWNERS_SCHEMA;
  return change.database === undefined ? mayChangeAnyTable(change) : isSameName(database, change.database);
}

function isOfTable({ tables }: Query, change: Change): boolean {
  if (!tables?.length) return true;
  // A view is logged as an object, but users know it as a table.
  const name = change.table ?? change.object;
  if (name !== undefined && tables.some((table) => isSameName(table, name))) return true;
  return change.table === undefined && mayChangeAnyTable(change);
}

const mayChangeAnyTable = ({ object, verb = '' }: Change): boolean =>
  (object === undefined || verb === 'DROP TRIGGER') && !CHANGES_NO_TABLE.test(verb);

/**
 * Compares names without regard to letter case. With lower_case_table_names, row events have a name in lower
 * case and DDL has it as it was typed, and the log does not record that setting.
 */
export const isSameName = (one: string, other: string): boolean =>
  one === other || foldCase(one) === foldCase(other);

/** Folds letter case. MySQL maps İ to i and Σ always to σ, which JavaScript does not. */
const foldCase = (name: string): string => name.replaceAll('İ', 'i').toLowerCase().replaceAll('ς', 'σ');

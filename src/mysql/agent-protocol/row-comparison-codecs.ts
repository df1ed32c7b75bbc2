/** Defines the settings and the report of the standing comparison, which the primary's agent runs. */
import { isRecord } from '../../util/is-record.ts';
import { json } from './agent-value-codecs.ts';

/** The ConfigMap key with spec.rowComparison. It is absent while that field is unset. */
export const ROW_COMPARISON_KEY = 'row-comparison';
export const DEFAULT_TIME_PERCENT = 5;

export interface RowComparisonSettings {
  readonly timePercent?: number;
  readonly acceptedTables?: readonly string[];
}

export interface DifferingTable {
  /** The table's name as messages show it, such as `shop.orders`. */
  readonly table: string;
  /** The first column that differs. It is absent if a whole row is missing on one side. */
  readonly column?: string;
}

/**
 * What the primary's agent has found on one secondary since its own member became the primary. Times are in
 * milliseconds since the epoch.
 */
export interface SecondaryFindings {
  readonly uuid: string;
  /** When the secondary was last cloned. A later clone makes `count` and `tables` obsolete. */
  readonly clonedAt?: number;
  /**
   * The time up to which all tables were found equal. If it is set, any difference has arisen under this
   * primary, which therefore has the rows that clients saw.
   */
  readonly equalUntil?: number;
  /** The number of tables that differ, of which `tables` names the first few. */
  readonly count: number;
  readonly tables: readonly DifferingTable[];
  /** The time up to which all differing tables were still equal, if each of them ever was. */
  readonly differsAfter?: number;
}

export interface RowComparisonReport {
  /** When this agent first saw its member as the primary, in milliseconds since the epoch. */
  readonly startedAt?: number;
  /**
   * The primary's GTID set at that time. It committed all later transactions itself. The set is absent if it
   * is very long.
   */
  readonly executedAtStart?: string;
  readonly secondaries: readonly SecondaryFindings[];
  /** True if the server has a table to compare. */
  readonly hasTables?: true;
  /** True if spec.rowComparison.acceptedTables names a table, in which secondaries may therefore differ. */
  readonly acceptsTables?: true;
  /** Why a table, or all of them, could not be compared in several attempts or within 24 hours. */
  readonly notCompared?: string;
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isNumber = (value: unknown): boolean => typeof value === 'number';
const isListOf = (value: unknown, is: (item: unknown) => boolean): boolean =>
  Array.isArray(value) && value.every(is);

export const rowComparisonSettings = json<RowComparisonSettings>(
  ({ timePercent = 0, acceptedTables = [] }) => isNumber(timePercent) && isListOf(acceptedTables, isText),
);

const isTable = (one: unknown): boolean => isRecord(one) && isText(one.table) && isText(one.column ?? '');

const isSecondary = (one: unknown): boolean =>
  isRecord(one) &&
  isText(one.uuid) &&
  [one.count, one.clonedAt ?? 0, one.equalUntil ?? 0, one.differsAfter ?? 0].every(isNumber) &&
  isListOf(one.tables, isTable);

export const rowComparisonReport = json<RowComparisonReport>(
  ({ startedAt = 0, executedAtStart = '', secondaries, notCompared = '' }) =>
    isNumber(startedAt) &&
    isText(executedAtStart) &&
    isText(notCompared) &&
    isListOf(secondaries, isSecondary),
);

/** Measures one INSERT or REPLACE of a dump, and finds out whether it can be split between its rows. */

import { headOf, isRepeatable, rowsOf } from '../parse/insert-rows.ts';
import type { MaskedSql } from '../parse/search-outside-quotes.ts';
import {
  type Estimate,
  longValueBytes,
  rowEstimator,
  statementSize,
  type TableLayout,
} from './estimate-log-size.ts';

export interface InsertMeasure extends Estimate {
  /** True if the statement has the same effect as several statements with a part of its rows each. */
  readonly isDivisible: boolean;
  /** True if the rows use the current time, which would differ between the parts. */
  readonly readsClock: boolean;
  /** True with IGNORE, REPLACE or ON DUPLICATE KEY UPDATE, which may leave an existing row as it is. */
  readonly maySkipRows: boolean;
  /** The text after the rows, such as an ON DUPLICATE KEY UPDATE clause. */
  readonly tail: string;
  /** A low estimate of the largest row in the binary log. */
  readonly largestRowBytes: number;
  /** The length of the longest statement that remains if the INSERT is split as far as it can be. */
  readonly longestPartBytes: number;
}

/** Returns undefined if the statement has no list of rows. */
export function measureInsert(sql: MaskedSql, layout: TableLayout): InsertMeasure | undefined {
  const head = headOf(sql);
  if (!head) return undefined;
  const estimate = rowEstimator(layout, head);
  let { low, high } = statementSize(layout);
  let end = head.text.length;
  let isConstant = true;
  let readsClock = false;
  let largestRowBytes = 0;
  let longestRow = 0;
  for (const row of rowsOf(sql, head)) {
    const size = estimate(row);
    low += size.low;
    high += size.high;
    end = row.end;
    isConstant &&= row.isConstant;
    readsClock ||= row.readsClock;
    largestRowBytes = Math.max(largestRowBytes, size.low, longValueBytes(row));
    longestRow = Math.max(longestRow, row.end - row.from);
  }
  const tail = sql.text.slice(end);
  const isDivisible = isConstant && isRepeatable(sql.with(tail));
  // The log has both the old and the new version of a row that is overwritten.
  const versions = /^\s*REPLACE/i.test(head.text) || tail.trim() ? 2 : 1;
  return {
    low,
    // The log divides the rows into events of 8 KiB, whose headers add less than 2%.
    high: high * versions * 1.02,
    isDivisible,
    readsClock,
    maySkipRows: versions === 2 || /^[\w\s/*!]*\bIGNORE\b/i.test(head.text),
    tail,
    largestRowBytes,
    longestPartBytes: isDivisible ? head.text.length + longestRow + tail.length : sql.text.length,
  };
}

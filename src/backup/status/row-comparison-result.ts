/**
 * The result of a verification with spec.backup.compareRows. Each `time` is when the checksums of the live
 * data were taken.
 */
import { abbreviateList } from '../../util/abbreviate-list.ts';

export interface RowsEqualResult {
  readonly time: string;
  readonly tables: number;
  /**
   * The number of tables that were not compared because backups lack their rows, such as non-InnoDB tables.
   */
  readonly leftOut: number;
}

export interface Difference {
  readonly time: string;
  /** The backup that was restored. */
  readonly backup: string;
  readonly count: number;
  /** The names of the first differing tables, as many as fit into a termination message. */
  readonly tables: readonly string[];
}

/**
 * The space for table names in a termination message. The containers of a pod share 12 KiB for these
 * messages, and ours contains the names twice.
 */
const NAMES_BYTES = 500;

/** Returns as many of the leading names as fit into a termination message. */
export function firstNames(names: readonly string[]): readonly string[] {
  let bytes = 0;
  const end = names.findIndex((name) => {
    bytes += Buffer.byteLength(JSON.stringify(name)) + 1;
    return bytes > NAMES_BYTES;
  });
  return end < 0 ? names : names.slice(0, end);
}

export function describeTableNames(first: readonly string[], count: number): string {
  if (first.length === 0) return `${count} ${count === 1 ? 'table' : 'tables'}`;
  return abbreviateList(first, count);
}

export const describeDifference = ({ backup, time, tables, count }: Difference): string =>
  `A restore of backup ${backup} and the binary log differs from the live data of ${time} in ${describeTableNames(tables, count)}.`;

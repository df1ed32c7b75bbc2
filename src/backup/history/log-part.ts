/** Defines the unit in which a search reads the binary log: a member's file, or a segment in the bucket. */
import type { GtidSet } from '../../mysql/gtid.ts';

/** The assumed maximum difference between the clocks of two nodes, in microseconds. */
export const CLOCK_SKEW_MICROS = 600_000_000;

/** All times are in microseconds since 1970. */
export interface LogPart {
  /** `bucket`, or the name of a member. */
  readonly source: string;
  /** The transactions that precede this part. */
  readonly before: GtidSet;
  readonly added: GtidSet;
  /**
   * `first` and `last` are a segment's earliest and latest commit times. A file has no index, so they are the
   * time of its first transaction and the time at which the next file began.
   */
  readonly first: number;
  readonly last: number;
  /** When the file was created or the upload began. The transactions in `before` were committed by then. */
  readonly begun: number;
  /**
   * Streams the part as a binlog file, which may also have later transactions. If `only` is given, the file
   * has at least the transactions of that set, and a member does not send the others.
   */
  readonly read: (only?: GtidSet) => AsyncIterable<Uint8Array>;
}

/** What a verification with spec.backup.compareRows has found. Its times are those of the checksums of the live data. */
import { andMore } from '../../util/and-more.ts';

export interface Equal {
  readonly time: string;
  readonly tables: number;
  /** Tables that are not InnoDB. */
  readonly leftOut: number;
}

export interface Difference {
  readonly time: string;
  /** The backup that was restored. */
  readonly backup: string;
  readonly count: number;
  /** The first ones. */
  readonly tables: readonly string[];
}

/** Bytes. The containers of a pod share 12 KiB for their termination messages, and the names stand twice in ours. */
const NAMES_BYTES = 500;

/** As many as a termination message has room for. */
export function firstNames(names: readonly string[]): readonly string[] {
  let bytes = 0;
  const end = names.findIndex((name) => {
    bytes += Buffer.byteLength(JSON.stringify(name)) + 1;
    return bytes > NAMES_BYTES;
  });
  return end < 0 ? names : names.slice(0, end);
}

export function namesInWords(first: readonly string[], count: number): string {
  if (first.length === 0) return `${count} ${count === 1 ? 'table' : 'tables'}`;
  return andMore(first, count);
}

export const differenceInWords = ({ backup, time, tables, count }: Difference): string =>
  `A restore of backup ${backup} and the binary log differs from the live data of ${time} in ${namesInWords(tables, count)}.`;

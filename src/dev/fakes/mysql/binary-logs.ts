/**
 * Simulates the binary log files on a volume. Transactions use no space in them unless a test calls
 * `GroupModel.fillLog`.
 */
import { formatGtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { Volume } from './server.ts';

/** The size of a binary log file that contains no transactions. */
const HEADER_BYTES = 200;

/** Lists a volume's binary log files, from the oldest to the one being written. */
export const logsOf = ({ closedLogs = [], openLog = 1 }: Volume) => [
  ...closedLogs.map(({ number, size }) => ({ number, size })),
  { number: openLog, size: HEADER_BYTES },
];

export function rotate(volume: Volume, size: number): void {
  const { closedLogs = [], openLog = 1, executed } = volume;
  volume.closedLogs = [...closedLogs, { number: openLog, size, upTo: formatGtidSet(executed) }];
  volume.openLog = openLog + 1;
}

/** Simulates PURGE BINARY LOGS TO, which removes the files before the one with this number. */
export function purgeBefore(volume: Volume, log: number): void {
  const { closedLogs = [] } = volume;
  const last = closedLogs.findLast(({ number }) => number < log);
  volume.purged = union(volume.purged, parseGtidSet(last?.upTo ?? ''));
  volume.closedLogs = closedLogs.filter(({ number }) => number >= log);
}

/** The files of a volume's binary log. Transactions take no room in them unless a test says so (`GroupModel.fillLog`). */
import { formatGtidSet, parseGtidSet, union } from '../../../mysql/gtid.ts';
import type { Volume } from './server.ts';

/** Bytes of a file without transactions. */
const HEADER = 200;

/** Oldest first, with the open one. */
export const logsOf = ({ closedLogs = [], openLog = 1 }: Volume) => [
  ...closedLogs.map(({ number, size }) => ({ number, size })),
  { number: openLog, size: HEADER },
];

export function rotate(volume: Volume, size: number): void {
  const { closedLogs = [], openLog = 1, executed } = volume;
  volume.closedLogs = [...closedLogs, { number: openLog, size, upTo: formatGtidSet(executed) }];
  volume.openLog = openLog + 1;
}

/** PURGE BINARY LOGS TO. */
export function purgeBefore(volume: Volume, log: number): void {
  const { closedLogs = [] } = volume;
  const last = closedLogs.findLast(({ number }) => number < log);
  volume.purged = union(volume.purged, parseGtidSet(last?.upTo ?? ''));
  volume.closedLogs = closedLogs.filter(({ number }) => number >= log);
}

/** The folder and object names of a Mysql's binlog archive. Keys are relative to the store's prefix. */
import { randomBytes } from 'node:crypto';
import { type MysqlRef, refKey } from '../../api/object-names-labels-and-ports.ts';

/** Returns the folder of a Mysql's binlog archive, which has one subfolder for each timeline. */
export const logFolderOf = (cluster: MysqlRef): string => `${refKey(cluster)}/log/`;

export const INDEX = '.json';

/** Returns the name prefix of the segments whose upload began at this time. */
export const segmentNamePrefixAt = (moment: Date): string => moment.toISOString().replace(/[-:.]/g, '');

/**
 * Returns a name such as 20261218T052200123Z-ab12: the start time and a random suffix, because two archiver
 * instances may start a segment in the same millisecond. The name sorts after `newest`, the newest existing
 * segment, even if the clock was set back.
 */
export function newSegmentName(now: Date, newest: string | undefined): string {
  const earliest = newest === undefined ? 0 : segmentStartTimeMs(newest) + 1;
  return `${segmentNamePrefixAt(new Date(Math.max(now.getTime(), earliest)))}-${randomBytes(2).toString('hex')}`;
}

/** Returns the start time in a segment's name, in milliseconds since 1970. */
export const segmentStartTimeMs = (name: string): number =>
  Date.parse(name.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3}Z).*$/, '$1-$2-$3T$4:$5:$6.$7'));

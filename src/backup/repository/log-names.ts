/** Where the log of a cluster lies in the bucket, and how its segments are called. Keys are relative to the store's prefix. */
import { randomBytes } from 'node:crypto';
import { type MysqlRef, refKey } from '../../api/names.ts';

/** With one folder for each timeline. */
export const logFolderOf = (cluster: MysqlRef): string => `${refKey(cluster)}/log/`;

export const INDEX = '.json';

/** What the names of all segments begin with that were begun at this moment. */
export const nameAt = (moment: Date): string => moment.toISOString().replace(/[-:.]/g, '');

/**
 * For example 20261218T052200123Z-ab12: when it was begun, and four letters, as two functions may begin one in the same millisecond. It sorts behind
 * `newest`, the newest segment that is there, also when the clock has gone back since.
 */
export function newSegmentName(now: Date, newest: string | undefined): string {
  const earliest = newest === undefined ? 0 : begunAt(newest) + 1;
  return `${nameAt(new Date(Math.max(now.getTime(), earliest)))}-${randomBytes(2).toString('hex')}`;
}

/** When the segment of this name was begun, in milliseconds since 1970. */
export const begunAt = (name: string): number =>
  Date.parse(name.replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3}Z).*$/, '$1-$2-$3T$4:$5:$6.$7'));

/** Where the backups of a cluster lie in the bucket, and how they are called. Keys are relative to the store's prefix. */
import { randomBytes } from 'node:crypto';
import { type MysqlRef, refKey } from '../../api/names.ts';

export const MANIFEST = 'manifest.json';

export const folderOf = (cluster: MysqlRef): string => `${refKey(cluster)}/backups/`;

/** For example 20261217T030000Z-ab12: the start, so that names sort by time, and four letters, as two backups may start in one second. */
export const newName = (started: Date): string =>
  `${started.toISOString().replace(/[-:]|\.\d+/g, '')}-${randomBytes(2).toString('hex')}`;

const NAME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-[a-z0-9]{4}$/;

/** When the backup of this name was started. Undefined for a name that no backup has. */
export function startOf(name: string): Date | undefined {
  const [, year, month, day, hour, minute, second] = NAME.exec(name) ?? [];
  const started = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(started.getTime()) ? undefined : started;
}

/** The object with one chunk of the data, counted from 1. */
export const chunkName = (number: number, encrypted: boolean): string =>
  `data-${String(number).padStart(5, '0')}.tar.zst${encrypted ? '.enc' : ''}`;

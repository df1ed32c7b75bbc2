/** The folder and object names of a Mysql's backups. Keys are relative to the store's prefix. */
import { randomBytes } from 'node:crypto';
import { type MysqlRef, refKey } from '../../api/object-names-labels-and-ports.ts';

export const MANIFEST = 'manifest.json';

export const folderOf = (cluster: MysqlRef): string => `${refKey(cluster)}/backups/`;

/** Returns the name prefix of the backups that started in this second. */
export const namePrefixAt = (started: Date): string => started.toISOString().replace(/[-:]|\.\d+/g, '');

/**
 * Returns a backup name such as 20261217T030000Z-ab12. The start time makes names sort by age, and the random
 * suffix separates backups that start in the same second.
 */
export const newName = (started: Date): string =>
  `${namePrefixAt(started)}-${randomBytes(2).toString('hex')}`;

const NAME = /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z-[a-z0-9]{4}$/;

/** Returns the start time in a backup's name, or undefined if the text is not a backup name. */
export function startOf(name: string): Date | undefined {
  const [, year, month, day, hour, minute, second] = NAME.exec(name) ?? [];
  const started = new Date(`${year}-${month}-${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(started.getTime()) ? undefined : started;
}

/** Returns the object name for a chunk of the data. Chunks are numbered from 1. */
export const chunkName = (number: number, encrypted: boolean): string =>
  `data-${String(number).padStart(5, '0')}.tar.zst${encrypted ? '.enc' : ''}`;

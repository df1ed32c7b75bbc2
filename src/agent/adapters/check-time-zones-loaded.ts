/**
 * Checks whether the server's start has loaded the time zone tables. time-zones.sh reads and writes the same
 * two marker files.
 */
import { existsSync } from 'node:fs';
import { access, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TimeZonesPort } from '../tasks/check-time-zones-loaded.ts';
import type { PodContext } from './shared-dependencies.ts';

export const HAS_ZONES = 'EXISTS (SELECT 1 FROM mysql.time_zone_name)';

export function timeZonesPort({ server, folders }: PodContext): TimeZonesPort {
  const marker = join(folders.data, 'time-zones-loaded');
  return {
    isMarked: () =>
      access(marker).then(
        () => true,
        () => false,
      ),
    mark: () => writeFile(marker, ''),
    isDefaultDeferred: () => existsSync(join(folders.run, 'time-zone-deferred')),
    async zones(signal) {
      const [row] = await server.inSession(signal, (sql) =>
        sql.rows(`SELECT ${HAS_ZONES} AS loaded, @@global.time_zone AS zone`),
      );
      return { areLoaded: row?.loaded === '1', isSystemZone: row?.zone === 'SYSTEM' };
    },
    async shutDown(signal) {
      await server.inSession(signal, (sql) => sql.results('SHUTDOWN'));
    },
  };
}

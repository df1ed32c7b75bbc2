/** Searches the table definitions for MD5() and SHA1(), and marks the volume if it finds any. */
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { findHashingInTables } from '../../../mysql/components/classic-hashing.ts';
import type { HashingPort } from '../../tasks/tables/report-hashing-in-tables.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { SCAN_TIMEOUT_MS } from './scan-table-definitions.ts';

/**
 * An empty file in the data directory that exists while a table uses the functions. With it, init.sh refuses
 * the upgrades that the reconciler cannot see: by a tag that has moved, or by a new Mysql on old volumes.
 */
const MARKER = 'md5-in-tables';

export const hashingPort = ({ server, folders }: PodContext): HashingPort => ({
  async find(signal) {
    const uses = await server.inSession(signal, (sql) =>
      findHashingInTables(async (query) => {
        const [rows = []] = await sql.results(query, SCAN_TIMEOUT_MS);
        return rows.map((row) => Object.values(row).map((value) => value ?? ''));
      }),
    );
    const marker = join(folders.data, MARKER);
    await (uses.length > 0 ? writeFile(marker, '', { flag: 'a' }) : rm(marker, { force: true }));
    return uses;
  },
});

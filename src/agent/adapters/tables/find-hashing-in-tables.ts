/** Searches the table definitions for MD5() and SHA1(), in a session of its own. */
import { findHashingInTables } from '../../../mysql/components/classic-hashing.ts';
import type { HashingPort } from '../../tasks/tables/report-hashing-in-tables.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { SCAN_TIMEOUT_MS } from './scan-table-definitions.ts';

export const hashingPort = ({ server }: PodContext): HashingPort => ({
  find: (signal) =>
    server.inSession(signal, (sql) =>
      findHashingInTables(async (query) => {
        const [rows = []] = await sql.results(query, SCAN_TIMEOUT_MS);
        return rows.map((row) => Object.values(row).map((value) => value ?? ''));
      }),
    ),
});

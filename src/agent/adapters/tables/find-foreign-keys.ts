/** Reads the server's kind of foreign keys, and finds the tables that have keys of the SQL layer. */
import { MAX_CHILD_TABLES } from '../../../mysql/agent-protocol/foreign-keys-codec.ts';
import { NATIVE_KEYS } from '../../../mysql/config/foreign-keys-marker.ts';
import { shownTable } from '../../../mysql/sql/catalog.ts';
import type { ForeignKeysPort } from '../../tasks/tables/report-foreign-keys.ts';
import type { PodContext } from '../shared-dependencies.ts';
import { SCAN_TIMEOUT_MS } from './scan-table-definitions.ts';

/** Keys that do not cascade count too: the SQL layer lets a REPLACE pass them, and a secondary does not. */
const CHILD_TABLES = `SELECT DISTINCT CONSTRAINT_SCHEMA AS db, TABLE_NAME AS name FROM information_schema.REFERENTIAL_CONSTRAINTS
  ORDER BY 1, 2 LIMIT ${MAX_CHILD_TABLES}`;

export const foreignKeysPort = ({ server }: PodContext): ForeignKeysPort => ({
  find: (signal) =>
    server.inSession(signal, async (sql) => {
      const native = (await sql.value(`SELECT @@global.${NATIVE_KEYS}`)) === '1';
      const rows = native ? [] : await sql.rows(CHILD_TABLES, SCAN_TIMEOUT_MS);
      return {
        native,
        children: rows.map(({ db, name }) => shownTable({ schema: db ?? '', name: name ?? '' })),
      };
    }),
});

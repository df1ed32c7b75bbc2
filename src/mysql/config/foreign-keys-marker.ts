/**
 * Reads and sets the marker of data that use InnoDB's own foreign keys (docs/adr/0051). It is an empty
 * tablespace, whose file scripts/lib/foreign-keys.sh looks for at each start of a member.
 */
import { compareVersions } from '../dialect-for-version.ts';
import type { Sql } from '../sql/queryable.ts';

export const NATIVE_KEYS = 'innodb_native_foreign_keys';

/** True if this version has `NATIVE_KEYS`. Older ones always use InnoDB's own keys. */
export const canChooseForeignKeys = (version: string): boolean => compareVersions(version, '9.6.0') >= 0;

const TABLESPACE = 'mysql_operator_native_foreign_keys';

export const CREATE_MARKER = `CREATE TABLESPACE ${TABLESPACE} ADD DATAFILE 'native-foreign-keys.ibd' ENGINE = InnoDB`;
export const DROP_MARKER = `DROP TABLESPACE ${TABLESPACE}`;

export async function hasMarker(server: Sql): Promise<boolean> {
  const found = await server.rows(
    `SELECT 1 FROM information_schema.TABLESPACES_EXTENSIONS WHERE TABLESPACE_NAME = '${TABLESPACE}'`,
  );
  return found.length > 0;
}

/** What the checks need to know of this Mysql, before it has a member. */
import type { Queryable } from '../../mysql/checksum/query.ts';
import { releaseOf } from '../../mysql/source/versions.ts';
import type { OwnServer } from './facts.ts';
import { hasPlugin, readClocks, readVariables } from './read-server.ts';

/** `db` is a server of spec.image in the members' time zone, with their init.cnf and replay settings. */
export async function readOwnServer(db: Queryable): Promise<OwnServer> {
  const variables = await readVariables(db);
  return {
    version: releaseOf(variables.get('version') ?? ''),
    variables,
    clocks: await readClocks(db),
    hasNativePassword: await hasPlugin(db, 'mysql_native_password'),
  };
}

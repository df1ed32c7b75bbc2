/** What the checks need to know of this Mysql, before it has a member. */

import { optionLines } from '../../mysql/config/options.ts';
import type { GlobalVariables } from '../../mysql/source/settings.ts';
import { releaseOf } from '../../mysql/source/versions.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import type { OwnServer } from './checks/facts.ts';
import { hasPlugin, readClocks, readSettings, readVariables } from './read-server.ts';

/** Variables that also an option of another name sets. */
const SET_BY: Readonly<Record<string, string>> = {
  time_zone: 'default_time_zone',
  collation_server: 'character_set_server',
};

/** The settings of a member that are known from those of the private server, which has little of my.cnf and no event scheduler. */
export function memberSettings(ofPrivate: GlobalVariables, myCnf: string): GlobalVariables {
  const options = Object.fromEntries((myCnf.match(/^[a-z][\w.]*/gm) ?? []).map((name) => [name, null]));
  const isSet = (name: string): boolean => optionLines(options, [name, SET_BY[name] ?? name]).length > 0;
  return new Map([...ofPrivate, ['event_scheduler', 'ON'] as const].filter(([name]) => !isSet(name)));
}

/** `db` is a server of spec.image in the members' time zone, with their init.cnf and replay settings. `myCnf` is the members'. */
export async function readOwnServer(db: Queryable, myCnf: string): Promise<OwnServer> {
  const variables = await readVariables(db);
  return {
    version: releaseOf(variables.get('version') ?? ''),
    variables,
    clocks: await readClocks(db),
    settings: memberSettings(await readSettings(db), myCnf),
    hasNativePassword: await hasPlugin(db, 'mysql_native_password'),
  };
}

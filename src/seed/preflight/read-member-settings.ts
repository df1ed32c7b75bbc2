/**
 * Predicts the version and settings of this Mysql's members from the Job's private server, because no member
 * exists during the preflight.
 */

import { optionLines } from '../../mysql/config/options.ts';
import type { GlobalVariables } from '../../mysql/source/compare-settings.ts';
import { releaseOf } from '../../mysql/source/versions.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import type { OwnServer } from './checks/facts.ts';
import { hasPlugin, readClocks, readSettings, readVariables } from './read-server.ts';

/** Maps a variable to the differently named my.cnf option that also sets it. */
const SET_BY: Readonly<Record<string, string>> = {
  time_zone: 'default_time_zone',
  collation_server: 'character_set_server',
};

/**
 * Derives a member's settings from those of the private server. That server reads little of my.cnf and has no
 * event scheduler, so variables that my.cnf sets are dropped and the scheduler counts as ON.
 */
export function memberSettings(ofPrivate: GlobalVariables, myCnf: string): GlobalVariables {
  const options = Object.fromEntries((myCnf.match(/^[a-z][\w.]*/gm) ?? []).map((name) => [name, null]));
  const isSet = (name: string): boolean => optionLines(options, [name, SET_BY[name] ?? name]).length > 0;
  return new Map([...ofPrivate, ['event_scheduler', 'ON'] as const].filter(([name]) => !isSet(name)));
}

/**
 * Reads the facts about the future members. `db` is a server of spec.image with the members' time zone,
 * init.cnf and replay settings. `myCnf` is the text of the members' my.cnf.
 */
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

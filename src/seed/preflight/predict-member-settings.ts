/**
 * Predicts the version and settings of this Mysql's members, to compare them with those of the replication
 * source. No member exists yet, so they are read from the temporary mysqld that the Job runs from the same
 * image.
 */

import { optionLines } from '../../mysql/config/validate-and-render-options.ts';
import type { GlobalVariables } from '../../mysql/source/compare-settings.ts';
import { releaseOf } from '../../mysql/source/version-compatibility.ts';
import type { Queryable } from '../../mysql/sql/queryable.ts';
import type { OwnServer } from './checks/input-types.ts';
import {
  hasPlugin,
  readSettings,
  readTimeZoneSamples,
  readVariables,
} from './read-source-and-target-settings.ts';

/** Maps a variable to the differently named my.cnf option that also sets it. */
const SET_BY: Readonly<Record<string, string>> = {
  time_zone: 'default_time_zone',
  collation_server: 'character_set_server',
};

/**
 * Predicts the global variables of a future member from `ofPrivate`, those of the Job's temporary mysqld.
 * That server ignores most of the members' my.cnf, so its values for the variables that `myCnf` sets would be
 * wrong, and are left out of the result. It also runs without the event scheduler, so event_scheduler is
 * replaced with a member's default, ON.
 */
export function memberSettings(ofPrivate: GlobalVariables, myCnf: string): GlobalVariables {
  const options = Object.fromEntries((myCnf.match(/^[a-z][\w.]*/gm) ?? []).map((name) => [name, null]));
  const isSet = (name: string): boolean => optionLines(options, [name, SET_BY[name] ?? name]).length > 0;
  return new Map([...ofPrivate, ['event_scheduler', 'ON'] as const].filter(([name]) => !isSet(name)));
}

/**
 * Returns the version, variables and time zone that this Mysql's members will have. `db` is the Job's
 * temporary mysqld, which has their image, their time zone and their settings that affect stored data and
 * DDL. `myCnf` is the text of the members' my.cnf.
 */
export async function predictMemberServer(db: Queryable, myCnf: string): Promise<OwnServer> {
  const variables = await readVariables(db);
  return {
    version: releaseOf(variables.get('version') ?? ''),
    variables,
    clocks: await readTimeZoneSamples(db),
    settings: memberSettings(await readSettings(db), myCnf),
    hasNativePassword: await hasPlugin(db, 'mysql_native_password'),
  };
}

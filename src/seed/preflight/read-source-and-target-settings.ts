/**
 * Reads a server's variables, plugins and time zone. These queries run on both the replication source and the
 * Job's temporary mysqld, so that the results can be compared before the copy.
 */

import { type GlobalVariables, parseSettings, SETTINGS } from '../../mysql/source/compare-settings.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../../mysql/sql/queryable.ts';
import type { TimeZoneSamples, Variables } from './checks/input-types.ts';

/** Runs a query and returns its rows as text, with NULL as the empty string. */
export async function textRows(db: Queryable, sql: string): Promise<string[][]> {
  const rows = await db.query(sql, QUERY_TIMEOUT_MS);
  return rows.map((row) => row.map((value) => value ?? ''));
}

export const hasRows = async (db: Queryable, sql: string): Promise<boolean> =>
  (await textRows(db, sql)).length > 0;

export async function readVariables(db: Queryable): Promise<Variables> {
  const rows = await textRows(db, 'SHOW GLOBAL VARIABLES');
  return new Map(rows.map(([name = '', value = '']) => [name, value]));
}

export async function readSettings(db: Queryable): Promise<GlobalVariables> {
  const [[json = ''] = []] = await textRows(db, `SELECT ${SETTINGS}`);
  return parseSettings(json);
}

export const hasPlugin = (db: Queryable, name: 'clone' | 'mysql_native_password'): Promise<boolean> =>
  hasRows(
    db,
    `SELECT 1 FROM information_schema.PLUGINS WHERE PLUGIN_NAME = '${name}' AND PLUGIN_STATUS = 'ACTIVE'`,
  );

const DAY_SECONDS = 86_400;
const WEEK_SECONDS = 7 * DAY_SECONDS;
/** The Unix times at which time zones are compared: one for each week in the range of TIMESTAMP. */
const TIMES = Array.from(
  { length: Math.ceil((2 ** 31 - 2 * DAY_SECONDS) / WEEK_SECONDS) },
  (_, week) => DAY_SECONDS + week * WEEK_SECONDS,
);

export async function readTimeZoneSamples(db: Queryable): Promise<TimeZoneSamples> {
  const rows = await textRows(
    db,
    `SELECT t, CONVERT_TZ(TIMESTAMP '1970-01-01 00:00:00' + INTERVAL t SECOND, '+00:00', 'SYSTEM')
      FROM JSON_TABLE('[${TIMES}]', '$[*]' COLUMNS (t INT PATH '$')) AS times ORDER BY t LIMIT ${TIMES.length}`,
  );
  return new Map(rows.map(([time, clock = '']) => [Number(time), clock]));
}

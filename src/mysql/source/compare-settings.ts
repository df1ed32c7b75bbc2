/**
 * Compares a follower and its source on the global variables that can change the result of a client's
 * statement. Values are normalized first, so that equivalent spellings are equal.
 */

import type { Difference } from '../agent-protocol/follower-difference-type.ts';
import { RESERVED } from '../config/reserved-variables.ts';

/**
 * A server's global variables by name, as SHOW GLOBAL VARIABLES prints them. A variable that either server
 * lacks is not compared. `SETTINGS` adds the entry `clock`, a summary of the time zone's UTC offsets.
 */
export type GlobalVariables = ReadonlyMap<string, string>;

const asItIs = (value: string): string => value;
const sorted = (list: readonly string[]): string => list.toSorted().join();

const roleList = (value: string): string =>
  sorted(
    value
      .replace(/[`'"\s]/g, '')
      .split(',')
      .map((role) => role.replace(/@%$/, '')),
  );

/** The variables to compare, each with a function that normalizes its value. */
const NORMALIZERS: Readonly<Record<string, (value: string) => string>> = {
  sql_mode: (value) => sorted(value.split(',')),
  event_scheduler: (value) => String(value === 'ON'),
  activate_all_roles_on_login: asItIs,
  mandatory_roles: roleList,
  // The collation also determines the character set. Before 8.0.30, MySQL printed utf8mb3 as utf8.
  collation_server: (value) => value.replace(/^utf8_/, 'utf8mb3_'),
  transaction_isolation: asItIs,
  autocommit: asItIs,
  auto_increment_increment: asItIs,
  auto_increment_offset: asItIs,
  explicit_defaults_for_timestamp: asItIs,
  sql_generate_invisible_primary_key: asItIs,
  foreign_key_checks: asItIs,
  group_concat_max_len: asItIs,
  div_precision_increment: asItIs,
  default_week_format: asItIs,
  lc_time_names: asItIs,
  block_encryption_mode: asItIs,
  init_connect: asItIs,
  default_password_lifetime: asItIs,
  partial_revokes: asItIs,
};

/**
 * Further variables to read from both servers. They are not simply compared for equality, but used to compare
 * time zones, mandatory roles and accounts, and to word the advice about collation_server.
 */
const OTHERS = ['time_zone', 'character_set_server', 'activate_mandatory_roles', 'skip_name_resolve'];

const DAY_SECONDS = 86_400;
/**
 * The times at which the time zone's offset is sampled, in seconds since the epoch. They span the TIMESTAMP
 * range, and drift through the seasons.
 */
const SAMPLES = Array.from({ length: 400 }, (_, index) => (1 + 62 * index) * DAY_SECONDS);

const UTC = "TIMESTAMP '1970-01-01 00:00:00' + INTERVAL t SECOND";
/**
 * A query that summarizes the global time zone: its minimum and maximum UTC offset in minutes, and a checksum
 * of all sampled offsets.
 */
const CLOCK =
  "SELECT CONCAT_WS(' ', MIN(minutes), MAX(minutes), SUM(CRC32(CONCAT(t, ' ', minutes)))) FROM" +
  ` (SELECT t, TIMESTAMPDIFF(MINUTE, ${UTC}, CONVERT_TZ(${UTC}, '+00:00', @@global.time_zone)) AS minutes` +
  ` FROM JSON_TABLE('[${SAMPLES}]', '$[*]' COLUMNS (t INT PATH '$')) AS samples) AS offsets`;

/**
 * An SQL expression that returns the settings as a JSON object for `parseSettings`. It needs no privilege.
 */
export const SETTINGS =
  `JSON_SET((SELECT JSON_OBJECTAGG(VARIABLE_NAME, IFNULL(VARIABLE_VALUE, '')) FROM performance_schema.global_variables` +
  ` WHERE VARIABLE_NAME IN ('${[...Object.keys(NORMALIZERS), ...OTHERS].join("', '")}')), '$.clock', (${CLOCK}))`;

/**
 * Parses the result of SETTINGS. Throws SyntaxError if it is incomplete, because missing variables would make
 * the servers look equal.
 */
export function parseSettings(json: string): GlobalVariables {
  const settings = new Map(
    Object.entries(JSON.parse(json) ?? {}).map(([name, value]) => [name, String(value)]),
  );
  if (!settings.has('sql_mode') || !/^-?\d+ -?\d+ \d+$/.test(settings.get('clock') ?? ''))
    throw new SyntaxError('the settings are incomplete');
  return settings;
}

/**
 * The maximum length of a variable's value in the advice that tells the user what to put in spec.config. For
 * a longer value, the advice only says to copy it from the source, which leaves room in the status message
 * for other differences.
 */
const MAX_SHOWN_CHARS = 250;

const setting = (name: string, detail: string): Difference[] => [{ kind: 'setting', name, detail }];
const entry = (name: string, value: string): string => `${name}: ${JSON.stringify(value)}`;

function remedyFor(name: string, value: string, theirs: GlobalVariables): string {
  if (RESERVED.has(name))
    return `it is ${value} on the source, and cannot be changed here: have clients set it in their sessions`;
  // Do not quote the value of init_connect, because it is SQL and may contain anything.
  if (name === 'init_connect' || value.length > MAX_SHOWN_CHARS)
    return `set ${name} in spec.config as it is on the source`;
  const charset = name === 'collation_server' && theirs.get('character_set_server');
  return `set ${charset ? `${entry('character_set_server', charset)} and ` : ''}${entry(name, value)} in spec.config`;
}

function offsetOf(minutes: number): string {
  const twoDigits = (number: number) => String(Math.floor(number)).padStart(2, '0');
  return `${minutes < 0 ? '-' : '+'}${twoDigits(Math.abs(minutes) / 60)}:${twoDigits(Math.abs(minutes) % 60)}`;
}

/**
 * Returns a difference if the servers' time zones differ. Names alone are not enough, because SYSTEM can be
 * any zone and UTC has many names, so the offsets are compared too.
 */
function differingZone(theirs: GlobalVariables, ours: GlobalVariables): Difference[] {
  const zone = theirs.get('time_zone');
  const clock = theirs.get('clock');
  const isSameName = zone === ours.get('time_zone');
  const hasClocks = clock !== undefined && ours.has('clock');
  // Treat the same named zone as equal. The servers may have different versions of its rules, but no setting
  // would fix that.
  if (!zone || (isSameName && (zone !== 'SYSTEM' || !hasClocks))) return [];
  if (hasClocks && clock === ours.get('clock')) return [];
  const [least, most] = clock?.split(' ', 2).map((minutes) => offsetOf(Number(minutes))) ?? [];
  const value = zone === 'SYSTEM' ? least === most && least : zone;
  return setting(
    'time_zone',
    value
      ? `set ${entry('default_time_zone', value)} in spec.config`
      : "set default_time_zone in spec.config to the name of the source's system time zone",
  );
}

/**
 * Returns a difference if activate_mandatory_roles differs and has an effect. MySQL 9.5 added the variable
 * with the default ON, and older servers behave as if it were OFF.
 */
function differingMandatoryRoles(theirs: GlobalVariables, ours: GlobalVariables): Difference[] {
  const name = 'activate_mandatory_roles';
  const there = theirs.get(name) ?? 'OFF';
  const here = ours.get(name) ?? 'OFF';
  const matters = theirs.get('mandatory_roles') && theirs.get('activate_all_roles_on_login') === 'OFF';
  return matters && there !== here ? setting(name, remedyFor(name, there, theirs)) : [];
}

/**
 * Returns the settings that differ between the source (`theirs`) and the follower (`ours`). Each names its
 * remedy, which is usually an entry in spec.config.
 */
export const differingSettings = (theirs: GlobalVariables, ours: GlobalVariables): Difference[] => [
  ...differingZone(theirs, ours),
  ...Object.entries(NORMALIZERS).flatMap(([name, normalize]) => {
    const there = theirs.get(name);
    const here = ours.get(name);
    if (there === undefined || here === undefined || normalize(there) === normalize(here)) return [];
    return setting(name, remedyFor(name, there, theirs));
  }),
  ...differingMandatoryRoles(theirs, ours),
];

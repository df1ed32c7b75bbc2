/** The global variables under which the same statement of a client gives another result, compared by what they mean. */

import { RESERVED } from '../config/reserved.ts';
import type { Difference } from '../protocol/difference.ts';

/** By name, as SHOW GLOBAL VARIABLES prints them. One that a server lacks is not compared. `SETTINGS` adds the clock of the time zone. */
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

/** Each with the function that gives equal texts for equal meanings. */
const MEANINGS: Readonly<Record<string, (value: string) => string>> = {
  sql_mode: (value) => sorted(value.split(',')),
  event_scheduler: (value) => String(value === 'ON'),
  activate_all_roles_on_login: asItIs,
  mandatory_roles: roleList,
  // it decides the character set too. Before 8.0.30, utf8mb3 was printed as utf8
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

/** Also read, for the rules below and for those of accounts. */
const OTHERS = ['time_zone', 'character_set_server', 'activate_mandatory_roles', 'skip_name_resolve'];

const DAY_SECONDS = 86_400;
/** Seconds since 1970, over the years of a TIMESTAMP. They drift through the seasons. */
const SAMPLES = Array.from({ length: 400 }, (_, index) => (1 + 62 * index) * DAY_SECONDS);

const UTC = "TIMESTAMP '1970-01-01 00:00:00' + INTERVAL t SECOND";
/** The smallest and the largest offset in minutes, and a checksum of all. */
const CLOCK =
  "SELECT CONCAT_WS(' ', MIN(minutes), MAX(minutes), SUM(CRC32(CONCAT(t, ' ', minutes)))) FROM" +
  ` (SELECT t, TIMESTAMPDIFF(MINUTE, ${UTC}, CONVERT_TZ(${UTC}, '+00:00', @@global.time_zone)) AS minutes` +
  ` FROM JSON_TABLE('[${SAMPLES}]', '$[*]' COLUMNS (t INT PATH '$')) AS samples) AS offsets`;

/** An SQL expression for `parseSettings`: a JSON object. It needs no privilege. */
export const SETTINGS =
  `JSON_SET((SELECT JSON_OBJECTAGG(VARIABLE_NAME, IFNULL(VARIABLE_VALUE, '')) FROM performance_schema.global_variables` +
  ` WHERE VARIABLE_NAME IN ('${[...Object.keys(MEANINGS), ...OTHERS].join("', '")}')), '$.clock', (${CLOCK}))`;

/** Throws SyntaxError: without the variables, nothing would differ. */
export function parseSettings(json: string): GlobalVariables {
  const settings = new Map(
    Object.entries(JSON.parse(json) ?? {}).map(([name, value]) => [name, String(value)]),
  );
  if (!settings.has('sql_mode') || !/^-?\d+ -?\d+ \d+$/.test(settings.get('clock') ?? ''))
    throw new SyntaxError('the settings are incomplete');
  return settings;
}

/** Characters. A longer value would crowd the others out of a message. */
const LONGEST_SHOWN = 250;

const setting = (name: string, detail: string): Difference[] => [{ kind: 'setting', name, detail }];
const entry = (name: string, value: string): string => `${name}: ${JSON.stringify(value)}`;

function cureOf(name: string, value: string, theirs: GlobalVariables): string {
  if (RESERVED.has(name))
    return `it is ${value} on the source, and cannot be changed here: have clients set it in their sessions`;
  // init_connect is SQL, and may hold anything
  if (name === 'init_connect' || value.length > LONGEST_SHOWN)
    return `set ${name} in spec.config as it is on the source`;
  const charset = name === 'collation_server' && theirs.get('character_set_server');
  return `set ${charset ? `${entry('character_set_server', charset)} and ` : ''}${entry(name, value)} in spec.config`;
}

function offsetOf(minutes: number): string {
  const twoDigits = (number: number) => String(Math.floor(number)).padStart(2, '0');
  return `${minutes < 0 ? '-' : '+'}${twoDigits(Math.abs(minutes) / 60)}:${twoDigits(Math.abs(minutes) % 60)}`;
}

/** SYSTEM may be any zone, and UTC has many names. */
function differingZone(theirs: GlobalVariables, ours: GlobalVariables): Difference[] {
  const [zone, clock] = [theirs.get('time_zone'), theirs.get('clock')];
  const isSameName = zone === ours.get('time_zone');
  const hasClocks = clock !== undefined && ours.has('clock');
  // the two may have other editions of one zone's rules, which no setting cures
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

/** MySQL 9.5 has brought the variable, and turned it on. */
function differingMandatoryRoles(theirs: GlobalVariables, ours: GlobalVariables): Difference[] {
  const name = 'activate_mandatory_roles';
  const [there = 'OFF', here = 'OFF'] = [theirs.get(name), ours.get(name)];
  const matters = theirs.get('mandatory_roles') && theirs.get('activate_all_roles_on_login') === 'OFF';
  return matters && there !== here ? setting(name, cureOf(name, there, theirs)) : [];
}

/** Each names the entry of spec.config that cures it. */
export const differingSettings = (theirs: GlobalVariables, ours: GlobalVariables): Difference[] => [
  ...differingZone(theirs, ours),
  ...Object.entries(MEANINGS).flatMap(([name, meaningOf]) => {
    const [there, here] = [theirs.get(name), ours.get(name)];
    if (there === undefined || here === undefined || meaningOf(there) === meaningOf(here)) return [];
    return setting(name, cureOf(name, there, theirs));
  }),
  ...differingMandatoryRoles(theirs, ours),
];

/** The entries of spec.config as options of mysqld. Which ones exist, and of what type, only the server knows (src/agent/adapters/config/dry-run.ts). */
import { RESERVED, type Reserved } from './reserved.ts';
import { isUnsafe } from './unsafe.ts';

/** The CRD cannot limit the values to scalars. */
export type Config = Readonly<Record<string, unknown>> | undefined;

/** A dot stands in the variables of a component, for example validate_password.policy. */
const NAME = /^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)?$/;
const LONGEST_VALUE = 4_096;

const normal = (name: string): string => name.toLowerCase().replaceAll('-', '_');
const unloosed = (name: string): string => normal(name).replace(/^(loose_)+/, '');

/** The name without the prefixes that mysqld accepts before any name (MySQL manual, Program Option Modifiers). */
const variable = (name: string): string =>
  normal(name).replace(/^(loose_|skip_|disable_|enable_|maximum_)+/, '');

/** An option without a value is on. */
function asSwitch(value: unknown): boolean | undefined {
  const text = String(value ?? '');
  if (/^(|1|on|true|yes)$/i.test(text)) return true;
  return /^(0|off|false|no)$/i.test(text) ? false : undefined;
}
const onOff = (isOn: boolean): string => (isOn ? 'ON' : 'OFF');

/** Some variables have `skip_` in their own name. */
const reservedAs = (name: string): Reserved | undefined =>
  RESERVED.get(variable(name)) ??
  (normal(name).includes('skip_') ? RESERVED.get(`skip_${variable(name)}`) : undefined);

function isSetAnyway(name: string, value: unknown, { values }: Reserved): boolean {
  const isOn = asSwitch(value);
  if (RESERVED.has(unloosed(name))) {
    const text = isOn === undefined ? String(value) : onOff(isOn);
    return values.includes(text) || values.includes(text.toUpperCase());
  }
  const [, modifier, rest = ''] = /^(skip|disable|enable)_(.*)/.exec(unloosed(name)) ?? [];
  return isOn !== undefined && RESERVED.has(rest) && values.includes(onOff(isOn === (modifier === 'enable')));
}

function faultOf(name: string, value: unknown): string | undefined {
  if (typeof value === 'object' && value !== null)
    return 'must be a string, a number or a boolean: write a list as "a,b", and leave out sections such as mysqld';
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    return 'would lose digits as a number: put it in quotes';
  if ([...String(value)].length > LONGEST_VALUE) return `may have at most ${LONGEST_VALUE} characters`;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a line break would begin another setting
  if (/[\x00-\x1f]/.test(String(value))) return 'may not hold line breaks or control characters';
  const reserved = reservedAs(name);
  if (!reserved || isSetAnyway(name, value, reserved)) return undefined;
  const [own] = RESERVED.has(unloosed(name)) ? reserved.values : [];
  return `is set by the operator itself${own ? `, to ${own}` : ''}, as ${reserved.purpose} depends on it: remove it`;
}

/** One sentence for each entry of spec.config that we cannot accept, with the field and the way out. Empty when all are fine. */
export const refusedConfig = (config: Config): readonly string[] =>
  Object.entries(config ?? {}).flatMap(([name, value]) => {
    if (!NAME.test(normal(name)))
      return `spec.config: ${JSON.stringify(name)} is no name of a mysqld variable: use letters, digits, "_" and "."`;
    const fault = faultOf(name, value);
    return fault ? `spec.config.${name} ${fault}` : [];
  });

export interface Entry {
  /** As the user has spelled it. */
  readonly key: string;
  /** Without modifiers. */
  readonly name: string;
  /** As mysqld gets it. */
  readonly value: string;
  /** In my.cnf. */
  readonly line: string;
}

/** Entries that can lose writes (unsafe.ts). The reserved ones are left to refusedConfig. */
export const unsafeEntries = (config: Config): readonly Entry[] =>
  Object.entries(config ?? {})
    .filter(([key]) => !reservedAs(key))
    .map(([key, value]) => ({
      key,
      name: variable(key),
      value: effectiveValue(key, value),
      line: lineOf(normal(key), value),
    }))
    .filter(({ name, value }) => isUnsafe(name, value));

/** Whether spec.config turns this switch on. */
export const turnsOn = (config: Config, name: string): boolean =>
  Object.entries(config ?? {}).some(
    ([key, value]) => variable(key) === name && asSwitch(effectiveValue(key, value)) === true,
  );

/** A modifier gives any option the value 0 or 1, not only a switch: skip-binlog-error-action means IGNORE_ERROR. The last modifier counts. */
function effectiveValue(key: string, value: unknown): string {
  const modifiers = normal(key).slice(0, -variable(key).length);
  const modifier = modifiers.match(/skip|disable|enable/g)?.at(-1);
  if (modifier) return (asSwitch(value) !== false) === (modifier === 'enable') ? '1' : '0';
  return typeof value === 'boolean' ? onOff(value) : String(value ?? '');
}

/** Entries that give one variable different values, in several spellings. */
export const contradictions = (config: Config): readonly (readonly string[])[] =>
  [...Map.groupBy(Object.keys(config ?? {}), unloosed).values()].filter(
    (names) => new Set(names.map((name) => asSwitch(config?.[name]) ?? String(config?.[name]))).size > 1,
  );

/** Undefined: `config` does not set this switch. */
export function switchIn(config: Config, wanted: string): boolean | undefined {
  const [name, value] = Object.entries(config ?? {}).find(([key]) => variable(key) === wanted) ?? [];
  return name === undefined
    ? undefined
    : (asSwitch(value) ?? false) !== /^(skip|disable)_/.test(unloosed(name));
}

/** Lines of an option file, sorted, so that equal settings give equal files. `config` must have passed refusedConfig. */
export const optionLines = (config: Config, only?: readonly string[]): readonly string[] =>
  Object.entries(config ?? {})
    .map(([name, value]) => [normal(name), value] as const)
    .filter(([name]) => !reservedAs(name) && (only?.includes(variable(name)) ?? true))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => lineOf(name, value));

/** Those of init.cnf, which mysqld reads without the help of scripts/member/options.sh. */
const SWITCHES: readonly string[] = ['innodb_ft_enable_stopword', 'mysql_native_password', 'partial_revokes'];

function lineOf(name: string, value: unknown): string {
  const isOn = asSwitch(value);
  // after such a prefix, mysqld takes every value but 0 for true, even OFF
  if (isOn !== undefined && /^(skip|disable|enable)_/.test(unloosed(name)))
    return isOn ? name : `${name} = 0`;
  if (isOn !== undefined && (typeof value === 'boolean' || SWITCHES.includes(unloosed(name))))
    return `${name} = ${onOff(isOn)}`;
  return value === null ? name : `${name} = ${quoted(String(value))}`;
}

/** Quotes protect `#` and spaces. A backslash is an escape character in option files (MySQL manual, Using Option Files). */
const quoted = (value: string): string =>
  /^[A-Za-z0-9_.:/,+-]*$/.test(value) ? value : `"${value.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;

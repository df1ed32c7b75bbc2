/**
 * Validates the entries of spec.config, and converts them to lines of a mysqld option file. Only the server
 * knows which options exist and what their types are, so the agent checks that
 * (src/agent/adapters/config/mysqld-dry-run.ts).
 */
import { RESERVED, type Reserved } from './reserved-variables.ts';
import { isUnsafe } from './unsafe-settings.ts';

/** The value of spec.config. Its values are `unknown`, because the CRD cannot restrict them to scalars. */
export type Config = Readonly<Record<string, unknown>> | undefined;

/** Matches a valid variable name. The variables of a component have a dot, as in validate_password.policy. */
const NAME = /^[a-z][a-z0-9_]*(\.[a-z][a-z0-9_]*)?$/;
const MAX_VALUE_CHARS = 4_096;

const normal = (name: string): string => name.toLowerCase().replaceAll('-', '_');
const withoutLoosePrefix = (name: string): string => normal(name).replace(/^(loose_)+/, '');

/**
 * Returns an option's variable name, without prefixes such as `loose_` or `skip_` (MySQL manual, Program
 * Option Modifiers).
 */
const variable = (name: string): string =>
  normal(name).replace(/^(loose_|skip_|disable_|enable_|maximum_)+/, '');

/** Parses an option value as a boolean, or returns undefined if it is none. A missing value means true. */
function asSwitch(value: unknown): boolean | undefined {
  const text = String(value ?? '');
  if (/^(|1|on|true|yes)$/i.test(text)) return true;
  return /^(0|off|false|no)$/i.test(text) ? false : undefined;
}
const onOff = (isOn: boolean): string => (isOn ? 'ON' : 'OFF');

/**
 * Returns the entry of RESERVED if the option sets a variable that the operator manages itself. In some
 * variables, such as skip_networking, `skip_` is part of the name and not a modifier.
 */
const reservedAs = (name: string): Reserved | undefined =>
  RESERVED.get(variable(name)) ??
  (normal(name).includes('skip_') ? RESERVED.get(`skip_${variable(name)}`) : undefined);

function isSetAnyway(name: string, value: unknown, { values }: Reserved): boolean {
  const isOn = asSwitch(value);
  if (RESERVED.has(withoutLoosePrefix(name))) {
    const text = isOn === undefined ? String(value) : onOff(isOn);
    return values.includes(text) || values.includes(text.toUpperCase());
  }
  const [, modifier, rest = ''] = /^(skip|disable|enable)_(.*)/.exec(withoutLoosePrefix(name)) ?? [];
  return isOn !== undefined && RESERVED.has(rest) && values.includes(onOff(isOn === (modifier === 'enable')));
}

function faultOf(name: string, value: unknown): string | undefined {
  if (typeof value === 'object' && value !== null)
    return 'must be a string, a number or a boolean: write a list as "a,b", and leave out sections such as mysqld';
  if (typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER)
    return 'would lose digits as a number: put it in quotes';
  if ([...String(value)].length > MAX_VALUE_CHARS) return `may have at most ${MAX_VALUE_CHARS} characters`;
  // biome-ignore lint/suspicious/noControlCharactersInRegex: a line break would begin another setting
  if (/[\x00-\x1f]/.test(String(value))) return 'may not hold line breaks or control characters';
  const reserved = reservedAs(name);
  if (!reserved || isSetAnyway(name, value, reserved)) return undefined;
  const [own] = RESERVED.has(withoutLoosePrefix(name)) ? reserved.values : [];
  return `is set by the operator itself${own ? `, to ${own}` : ''}, as ${reserved.purpose} depends on it: remove it`;
}

/**
 * Validates spec.config. Returns one message for each invalid entry, which names the field and the remedy.
 */
export const configValidationErrors = (config: Config): readonly string[] =>
  Object.entries(config ?? {}).flatMap(([name, value]) => {
    if (!NAME.test(normal(name)))
      return `spec.config: ${JSON.stringify(name)} is no name of a mysqld variable: use letters, digits, "_" and "."`;
    const fault = faultOf(name, value);
    return fault ? `spec.config.${name} ${fault}` : [];
  });

export interface Entry {
  /** The key in spec.config, as the user has spelled it. */
  readonly key: string;
  /** The variable name, without modifiers such as `loose_` or `skip_`. */
  readonly name: string;
  /** The value that the variable gets in mysqld, after any modifier is applied. */
  readonly value: string;
  /** The entry as a line of my.cnf. */
  readonly line: string;
}

/**
 * Returns the entries of spec.config that can lose writes. Variables that the operator manages itself are
 * left out, because `configValidationErrors` already rejects changes to them.
 */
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

/** True if spec.config turns on the boolean variable `name`. */
export const turnsOn = (config: Config, name: string): boolean =>
  Object.entries(config ?? {}).some(
    ([key, value]) => variable(key) === name && asSwitch(effectiveValue(key, value)) === true,
  );

/**
 * Returns the value that mysqld derives from an option. The modifiers skip, disable and enable set any option
 * to 0 or 1, even one that is not boolean: skip-binlog-error-action means IGNORE_ERROR. The last modifier
 * wins.
 */
function effectiveValue(key: string, value: unknown): string {
  const modifiers = normal(key).slice(0, -variable(key).length);
  const modifier = modifiers.match(/skip|disable|enable/g)?.at(-1);
  if (modifier) return (asSwitch(value) !== false) === (modifier === 'enable') ? '1' : '0';
  return typeof value === 'boolean' ? onOff(value) : String(value ?? '');
}

/** Returns the groups of keys in spec.config that are spellings of one variable but have different values. */
export const contradictions = (config: Config): readonly (readonly string[])[] =>
  [...Map.groupBy(Object.keys(config ?? {}), withoutLoosePrefix).values()].filter(
    (names: string[]) =>
      new Set(names.map((name) => asSwitch(config?.[name]) ?? String(config?.[name]))).size > 1,
  );

/**
 * Returns the value that `config` gives to a boolean variable, or undefined if it does not set the variable.
 */
export function booleanOptionIn(config: Config, wanted: string): boolean | undefined {
  const [name, value] = Object.entries(config ?? {}).find(([key]) => variable(key) === wanted) ?? [];
  return name === undefined
    ? undefined
    : (asSwitch(value) ?? false) !== /^(skip|disable)_/.test(withoutLoosePrefix(name));
}

/**
 * Returns spec.config as lines of an option file, sorted so that equal settings give equal files. `only`
 * restricts the variables. `config` must have passed `configValidationErrors`.
 */
export const optionLines = (config: Config, only?: readonly string[]): readonly string[] =>
  Object.entries(config ?? {})
    .map(([name, value]) => [normal(name), value] as const)
    .filter(([name]) => !reservedAs(name) && (only?.includes(variable(name)) ?? true))
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => lineOf(name, value));

/**
 * The boolean variables of init.cnf. Their values are normalized to ON or OFF here, because
 * scripts/member/options.sh does that only for my.cnf.
 */
const SWITCHES: readonly string[] = ['innodb_ft_enable_stopword', 'mysql_native_password', 'partial_revokes'];

function lineOf(name: string, value: unknown): string {
  const isOn = asSwitch(value);
  // After skip_, disable_ or enable_, mysqld treats every value except 0 as true, even OFF.
  if (isOn !== undefined && /^(skip|disable|enable)_/.test(withoutLoosePrefix(name)))
    return isOn ? name : `${name} = 0`;
  if (isOn !== undefined && (typeof value === 'boolean' || SWITCHES.includes(withoutLoosePrefix(name))))
    return `${name} = ${onOff(isOn)}`;
  return value === null ? name : `${name} = ${quoted(String(value))}`;
}

/**
 * Quotes a value for an option file if it has special characters, such as `#` or a space. Backslashes are
 * escaped too (MySQL manual, Using Option Files).
 */
const quoted = (value: string): string =>
  /^[A-Za-z0-9_.:/,+-]*$/.test(value) ? value : `"${value.replaceAll('\\', '\\\\').replaceAll('"', '\\"')}"`;

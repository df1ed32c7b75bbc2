/**
 * Parses the output of SHOW CREATE TABLE, which has a line for each column, key and constraint, and then one
 * with the table options.
 */

import { QUOTED_NAME as NAME, QUOTED_TEXT } from './lexer.ts';

/**
 * A string with one character for each byte. A table definition cannot be decoded, because it may mix
 * character sets.
 */
type Bytes = string;

/** Matches one line of a table definition. Line breaks in quoted names and strings do not end the line. */
const LINE = new RegExp(String.raw`(?:${NAME}|${QUOTED_TEXT}|[^\n])+`, 'gs');
const KEY = new RegExp(`^(UNIQUE |SPATIAL )?KEY (${NAME})`);
const FULL_TEXT_KEY = new RegExp(`^FULLTEXT KEY (${NAME})`);
const FOREIGN_KEY = new RegExp(`^CONSTRAINT (${NAME}) FOREIGN KEY`);
const FLOAT_WITH_DEFAULT = new RegExp(`^(${NAME}) float[\\w ]* DEFAULT '(?!0')`);
const UNNAMED_DEFAULT = new RegExp(String.raw`^(${NAME}) (?:enum|set)\(.*\?.*\).* DEFAULT 0x`, 's');
const TIMESTAMP_COLUMN = new RegExp(`^(${NAME}) timestamp\\b`);
/**
 * Matches the functions and operators whose result depends on the time zone, div_precision_increment,
 * default_week_format, block_encryption_mode or lc_time_names.
 */
const BY_SETTINGS = /unix_?time|convert_tz| \/ |week\(|aes_..crypt|(?:day|month)name\(|date_format/;
const ENGINE = / ENGINE=(\w+)/;
const COUNTER = /^(\).*? ENGINE=\w+) AUTO_INCREMENT=(\d+)/s;
const TABLESPACE = new RegExp(String.raw`^\) /\*!50100 TABLESPACE (?!.innodb_)(${NAME})`);

const linesOf = (statement: Bytes): Bytes[] => statement.match(LINE) ?? [];
const isOptions = (line: Bytes): boolean => line.startsWith(')');
const optionsOf = (statement: Bytes): Bytes => linesOf(statement).find(isOptions) ?? '';
/** Returns the definitions of the columns, and then those of the keys and constraints. */
export const itemsOf = (statement: Bytes): Bytes[] =>
  linesOf(statement).flatMap((line) => (line.startsWith('  ') ? [line.slice(2).replace(/,$/, '')] : []));

export const autoIncrementOf = (statement: Bytes): string | undefined =>
  COUNTER.exec(optionsOf(statement))?.[2];

export const withoutAutoIncrement = (statement: Bytes): Bytes =>
  linesOf(statement)
    .map((line) => line.replace(COUNTER, '$1'))
    .join('\n');

/** Returns the quoted name of the table's general tablespace, if it is in one. */
export const tablespaceOf = (statement: Bytes): Bytes | undefined =>
  TABLESPACE.exec(optionsOf(statement))?.[1];

export const engineOf = (statement: Bytes): string | undefined => ENGINE.exec(optionsOf(statement))?.[1];

/**
 * True if a stored generated column may depend on the writing session's settings, directly or through a
 * virtual column.
 */
export function hasSettingDependentColumn(statement: Bytes): boolean {
  const items = itemsOf(statement);
  const generated = items.filter((item) => item.includes(' GENERATED ALWAYS AS ('));
  const timestamps = items.flatMap((item) => TIMESTAMP_COLUMN.exec(item)?.[1] ?? []);
  const isBySetting = (item: Bytes) =>
    BY_SETTINGS.test(item) || timestamps.some((name) => item.includes(name));
  return generated.some((item) => item.includes(') STORED')) && generated.some(isBySetting);
}

export const hasFullText = (statement: Bytes): boolean => fullTextKeysOf(statement).length > 0;

/** Returns the quoted names of the FLOAT columns that have a default other than 0. */
export const floatsWithDefault = (statement: Bytes): Bytes[] =>
  itemsOf(statement).flatMap((item) => FLOAT_WITH_DEFAULT.exec(item)?.[1] ?? []);

/**
 * Returns the quoted names of the ENUM and SET columns whose default is printed in hexadecimal, while the
 * same value is printed as `?` in the list of allowed values.
 */
export const withUnnamedDefault = (statement: Bytes): Bytes[] =>
  itemsOf(statement).flatMap((item) => UNNAMED_DEFAULT.exec(item)?.[1] ?? []);

export interface KeyDefinition {
  /** The name of the key or constraint, in backquotes. */
  readonly name: Bytes;
  readonly definition: Bytes;
}

/**
 * Returns the table's secondary indexes. Full-text indexes are left out, because adding the first one
 * rebuilds the table.
 */
export const keysOf = (statement: Bytes): (KeyDefinition & { readonly isUnique: boolean })[] =>
  itemsOf(statement).flatMap((definition) => {
    const [, kind, name] = KEY.exec(definition) ?? [];
    return name ? [{ name, definition, isUnique: kind === 'UNIQUE ' }] : [];
  });

const itemsLike = (pattern: RegExp, statement: Bytes): KeyDefinition[] =>
  itemsOf(statement).flatMap((definition) => {
    const [, name] = pattern.exec(definition) ?? [];
    return name ? [{ name, definition }] : [];
  });

export const fullTextKeysOf = (statement: Bytes): KeyDefinition[] => itemsLike(FULL_TEXT_KEY, statement);

export const foreignKeysOf = (statement: Bytes): KeyDefinition[] => itemsLike(FOREIGN_KEY, statement);

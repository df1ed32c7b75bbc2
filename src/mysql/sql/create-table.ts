/** The parts of what SHOW CREATE TABLE prints: a line for each column, key and constraint, and then one with the options. */

import { QUOTED_NAME as NAME, QUOTED_TEXT } from './lexer.ts';

/** A definition may mix character sets, so a copy of it has one character for each byte. */
type Bytes = string;

/** A name or a text may hold a line break. */
const LINE = new RegExp(String.raw`(?:${NAME}|${QUOTED_TEXT}|[^\n])+`, 'gs');
const KEY = new RegExp(`^(UNIQUE |SPATIAL )?KEY (${NAME})`);
const FULL_TEXT_KEY = new RegExp(`^FULLTEXT KEY (${NAME})`);
const FOREIGN_KEY = new RegExp(`^CONSTRAINT (${NAME}) FOREIGN KEY`);
const FLOAT_WITH_DEFAULT = new RegExp(`^(${NAME}) float[\\w ]* DEFAULT '(?!0')`);
const UNNAMED_DEFAULT = new RegExp(String.raw`^(${NAME}) (?:enum|set)\(.*\?.*\).* DEFAULT 0x`, 's');
const TIMESTAMP_COLUMN = new RegExp(`^(${NAME}) timestamp\\b`);
/** What depends on the time zone, div_precision_increment, default_week_format, block_encryption_mode or lc_time_names. */
const BY_SETTINGS = /unix_?time|convert_tz| \/ |week\(|aes_..crypt|(?:day|month)name\(|date_format/;
const ENGINE = / ENGINE=(\w+)/;
const COUNTER = /^(\).*? ENGINE=\w+) AUTO_INCREMENT=(\d+)/s;
const TABLESPACE = new RegExp(String.raw`^\) /\*!50100 TABLESPACE (?!.innodb_)(${NAME})`);

const linesOf = (statement: Bytes): Bytes[] => statement.match(LINE) ?? [];
const isOptions = (line: Bytes): boolean => line.startsWith(')');
const optionsOf = (statement: Bytes): Bytes => linesOf(statement).find(isOptions) ?? '';
const itemsOf = (statement: Bytes): Bytes[] =>
  linesOf(statement).flatMap((line) => (line.startsWith('  ') ? [line.slice(2).replace(/,$/, '')] : []));

export const counterOf = (statement: Bytes): string | undefined => COUNTER.exec(optionsOf(statement))?.[2];

export const withoutCounter = (statement: Bytes): Bytes =>
  linesOf(statement)
    .map((line) => line.replace(COUNTER, '$1'))
    .join('\n');

/** The quoted name of its general tablespace. */
export const tablespaceOf = (statement: Bytes): Bytes | undefined =>
  TABLESPACE.exec(optionsOf(statement))?.[1];

export const engineOf = (statement: Bytes): string | undefined => ENGINE.exec(optionsOf(statement))?.[1];

/** Whether the value of a stored generated column may depend on a setting of its writer, also by way of a virtual one. */
export function storesBySettings(statement: Bytes): boolean {
  const items = itemsOf(statement);
  const generated = items.filter((item) => item.includes(' GENERATED ALWAYS AS ('));
  const timestamps = items.flatMap((item) => TIMESTAMP_COLUMN.exec(item)?.[1] ?? []);
  const isBySetting = (item: Bytes) =>
    BY_SETTINGS.test(item) || timestamps.some((name) => item.includes(name));
  return generated.some((item) => item.includes(') STORED')) && generated.some(isBySetting);
}

export const hasFullText = (statement: Bytes): boolean => fullTextKeysOf(statement).length > 0;

/** Their quoted names. */
export const floatsWithDefault = (statement: Bytes): Bytes[] =>
  itemsOf(statement).flatMap((item) => FLOAT_WITH_DEFAULT.exec(item)?.[1] ?? []);

/** The quoted names of ENUM and SET columns whose default is printed in hexadecimal, while the member itself is printed as `?`. */
export const withUnnamedDefault = (statement: Bytes): Bytes[] =>
  itemsOf(statement).flatMap((item) => UNNAMED_DEFAULT.exec(item)?.[1] ?? []);

export interface Item {
  /** Quoted. */
  readonly name: Bytes;
  readonly definition: Bytes;
}

/** Neither the primary key nor full-text ones, the first of which rebuilds its table. */
export const keysOf = (statement: Bytes): (Item & { readonly isUnique: boolean })[] =>
  itemsOf(statement).flatMap((definition) => {
    const [, kind, name] = KEY.exec(definition) ?? [];
    return name ? [{ name, definition, isUnique: kind === 'UNIQUE ' }] : [];
  });

const itemsLike = (pattern: RegExp, statement: Bytes): Item[] =>
  itemsOf(statement).flatMap((definition) => {
    const [, name] = pattern.exec(definition) ?? [];
    return name ? [{ name, definition }] : [];
  });

export const fullTextKeysOf = (statement: Bytes): Item[] => itemsLike(FULL_TEXT_KEY, statement);

export const foreignKeysOf = (statement: Bytes): Item[] => itemsLike(FOREIGN_KEY, statement);

/**
 * Rewrites the engines, table options, types, defaults and collations in a dump that MySQL or Group
 * Replication would reject.
 */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import { columnsAt } from '../parse/classify-statements.ts';
import { COLUMN, columnOf } from '../parse/create-table.ts';
import { type MaskedSql, NAME, pattern } from '../parse/search-outside-quotes.ts';

/** A callback that reports to the user a change that the import made to the dump. */
export type ReportChange = (change: string) => void;

const ENGINE = pattern`\b(ENGINE\b\s*=?\s*)(MyISAM|Aria|MEMORY|HEAP|ARCHIVE|CSV|TokuDB|RocksDB)\b`;
const OPTION = pattern`(?<![\w$])(${NAME})\s*=\s*('_*'|\w+)|\b(?:DATA|INDEX) DIRECTORY\s*=?\s*'_*'`;
/**
 * Matches the storage options of MariaDB and of other engines that can be removed from a table. ENCRYPTED=YES
 * is not among them, because an encrypted table is refused earlier.
 */
const STORAGE =
  /^((PAGE_CHECKSUM|TRANSACTIONAL|PAGE_COMPRESSED|PAGE_COMPRESSION_LEVEL|ENCRYPTION_KEY_ID|IETF_QUOTES)=.*|ROW_FORMAT=(FIXED|PAGE)|ENCRYPTED=(NO|DEFAULT))$/i;

/** Returns the range of a statement's table options. Elsewhere, words such as ENGINE are column names. */
function optionsRange(sql: MaskedSql): readonly [from: number, end: number] {
  const columns = columnsAt(sql);
  return columns ? [sql.list(columns).end, sql.text.length] : [0, sql.mask.search(/\b(SELECT|CHECK)\b|$/i)];
}

/** True if the statement names an engine that the import changes to InnoDB. */
export const hasOtherEngine = (sql: MaskedSql): boolean => sql.slice(...optionsRange(sql)).is(ENGINE);

export function withInnoDb(sql: MaskedSql, report: ReportChange): MaskedSql {
  const [from, end] = optionsRange(sql);
  const own = sql.with(sql.text.slice(from, end));
  // Remove KEY_BLOCK_SIZE when the engine changes. MyISAM gives it in bytes, and in InnoDB it turns on
  // compression.
  const isForeign = (name: string): boolean => /^KEY_BLOCK_SIZE$/i.test(name) && own.is(ENGINE);
  const options = own
    .replace(ENGINE, ([, keyword, engine]) => {
      report(`changed ENGINE=${engine} to InnoDB`);
      return `${keyword}InnoDB`;
    })
    .replace(OPTION, ([option = '', name = '', value = '']) => {
      if (name && !isForeign(name) && !STORAGE.test(`${unquoted(name)}=${unquoted(value)}`)) return option;
      report(`removed the table option ${option}`);
      return '';
    });
  return sql.with(sql.text.slice(0, from) + options.text + sql.text.slice(end));
}

/**
 * The MySQL replacements for types that only MariaDB has. String types fit, because MariaDB dumps the values
 * as text.
 */
const TYPES: ReadonlyMap<string, string> = new Map([
  ['uuid', 'char(36)'],
  ['inet4', 'varchar(15)'],
  ['inet6', 'varchar(45)'],
]);

export function mysqlType(type: string, report: ReportChange): string {
  const mysql = TYPES.get(type.toLowerCase());
  if (mysql) report(`changed the type ${type.toLowerCase()} to ${mysql}, which takes any text`);
  return mysql ?? type;
}

export function withMysqlColumns(create: MaskedSql, report: ReportChange): MaskedSql {
  const from = columnsAt(create);
  if (!from) return create;
  return create.mapList(from, (item) => {
    const type = columnOf(item)?.type;
    if (!type) return item;
    const column = item.replace(COLUMN, ([, before, , own = '']) => `${before}${mysqlType(own, report)}`);
    return withMysqlDefault(column, type, report);
  });
}

/**
 * Matches the DEFAULT clause of a column. It captures the text before the value, and then one of a function
 * name, a column name or a literal.
 */
const DEFAULT = pattern`^([^]*?(?<![\w$])(?<!\bSET )DEFAULT\b\s*)(?:(\w+)\(|(\x60_*\x60)|((?:\w+\s*)?'_*'|[-+]?[\d.][\w.]*(?:(?<=e)[-+]\d+)?))`;
const WITHOUT_LITERAL = /(text|blob|json|geometry|point|linestring|polygon|collection)$/;
const NOW = /^(current_timestamp|now|localtime(stamp)?)$/i;

/**
 * Puts a column's default in parentheses where MySQL requires them: around an expression, and around any
 * default of a TEXT, BLOB, JSON or spatial column.
 */
function withMysqlDefault(column: MaskedSql, type: string, report: ReportChange): MaskedSql {
  const [all, before = '', called, , literal] = column.match(DEFAULT);
  if (!all || (literal && !WITHOUT_LITERAL.test(type))) return column;
  const end = called ? column.list(all.length).end + 1 : all.length;
  const value = column.text.slice(before.length, end);
  const digits = (text = ''): number => Number(/^\w*\s*\((\d+)\)/.exec(text)?.[1] ?? 0);
  const own = digits(column.text.slice(column.match(COLUMN)[1]?.length));
  if (NOW.test(called ?? '') && /^(timestamp|datetime)$/.test(type) && digits(value) === own) return column;
  report('put a DEFAULT expression in parentheses');
  return column.with(`${before}(${value})${column.text.slice(end)}`);
}

const COLLATION = pattern`(\b(?:COLLATE|collation_\w+)\b\s*=?\s*)(${NAME})`;
/**
 * Maps MariaDB's collations to the closest MySQL collation with the same character set, and the same
 * sensitivity to case and accents.
 */
const COLLATIONS: readonly (readonly [RegExp, string])[] = [
  [/^utf8mb4_uca1400_(?:nopad_)?(ai_ci|as_ci|as_cs)$/, 'utf8mb4_0900_$1'],
  [/^(utf8|utf8mb3|ucs2|utf16|utf32)_uca1400_ai_ci$/, '$1_unicode_520_ci'],
  [/^utf8mb4_nopad_bin$/, 'utf8mb4_0900_bin'],
  [/^utf8mb4_(general|unicode|unicode_520)_nopad_ci$/, 'utf8mb4_0900_ai_ci'],
];

export const withMysqlCollations = (sql: MaskedSql, report: ReportChange): MaskedSql =>
  sql.replace(COLLATION, ([all = '', keyword, quoted = '']) => {
    const name = unquoted(quoted).toLowerCase();
    const rule = COLLATIONS.find(([from]) => from.test(name));
    if (!rule) return all;
    const padding =
      name.startsWith('utf8mb4') && !name.includes('nopad') ? ', in which trailing spaces count' : '';
    report(`changed the collation ${name} to ${name.replace(...rule)}${padding}`);
    return `${keyword} ${name.replace(...rule)}`;
  });

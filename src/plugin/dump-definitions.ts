/** Rewrites what MySQL, or a group, refuses in the definitions of tables and stored programs. */

import { ACCOUNT, columnsAt } from './dump-read.ts';
import { NAME, pattern, type Sql, unquoted } from './dump-sql.ts';
import { backquoted } from './sql-session.ts';

/** Tells the user of a change. */
export type Note = (change: string) => void;

const ENGINE = pattern`\b(ENGINE\b\s*=?\s*)(MyISAM|Aria|MEMORY|HEAP|ARCHIVE|CSV|TokuDB|RocksDB)\b`;
const OPTION = pattern`\b(?:(?:PAGE_CHECKSUM|TRANSACTIONAL)\s*=\s*[01]|ROW_FORMAT\s*=\s*(?:FIXED|PAGE))\b`;

export function withInnoDb(sql: Sql, note: Note): Sql {
  // among the columns and in a SELECT, these words are names
  const columns = columnsAt(sql);
  const [from, end] = columns
    ? [sql.list(columns).end, sql.text.length]
    : [0, sql.mask.search(/\b(SELECT|CHECK)\b|$/i)];
  const options = sql
    .with(sql.text.slice(from, end))
    .replace(ENGINE, ([, keyword, engine]) => {
      note(`changed ENGINE=${engine} to InnoDB`);
      return `${keyword}InnoDB`;
    })
    .replace(OPTION, ([option]) => {
      note(`removed the table option ${option}`);
      return '';
    });
  return sql.with(sql.text.slice(0, from) + options.text + sql.text.slice(end));
}

const COLUMN_TYPE = pattern`^(\s*(?!(?:KEY|INDEX|UNIQUE|CONSTRAINT|FULLTEXT|SPATIAL)\b)${NAME} )(\w+)`;
/** MariaDB dumps their values as text. */
const TYPES: ReadonlyMap<string, string> = new Map([
  ['uuid', 'char(36)'],
  ['inet4', 'varchar(15)'],
  ['inet6', 'varchar(45)'],
]);
const DEFAULT = pattern`(\bDEFAULT )('_*'|\w+\((?:[^()]|\([^()]*\))*\))`;

export function withMysqlColumns(create: Sql, note: Note): Sql {
  const from = columnsAt(create);
  if (!from) return create;
  return create.mapList(from, (column) => {
    const type = column.match(COLUMN_TYPE)[2]?.toLowerCase() ?? '';
    return column
      .replace(COLUMN_TYPE, ([all = '', name]) => {
        if (!TYPES.has(type)) return all;
        note(`changed the column type ${type} to ${TYPES.get(type)}`);
        return `${name}${TYPES.get(type)}`;
      })
      .replace(DEFAULT, ([all = '', keyword, value = '']) => {
        const isValid = value.startsWith("'")
          ? !/(text|blob|json)$/.test(type)
          : /^(timestamp|datetime)$/.test(type) &&
            /^(current_timestamp|now|localtime(stamp)?)\(/i.test(value);
        if (isValid) return all;
        note('put a DEFAULT expression in parentheses');
        return `${keyword}(${value})`;
      });
  });
}

const COLLATION = pattern`(\b(?:COLLATE|collation_\w+)\b\s*=?\s*)(${NAME})`;
/** MariaDB's, and the nearest of MySQL with the same character set and the same sensitivity to case and accents. */
const COLLATIONS: readonly (readonly [RegExp, string])[] = [
  [/^utf8mb4_uca1400_(?:nopad_)?(ai_ci|as_ci|as_cs)$/, 'utf8mb4_0900_$1'],
  [/^(utf8|utf8mb3|ucs2|utf16|utf32)_uca1400_ai_ci$/, '$1_unicode_520_ci'],
  [/^utf8mb4_nopad_bin$/, 'utf8mb4_0900_bin'],
  [/^utf8mb4_(general|unicode|unicode_520)_nopad_ci$/, 'utf8mb4_0900_ai_ci'],
];

export const withMysqlCollations = (sql: Sql, note: Note): Sql =>
  sql.replace(COLLATION, ([all = '', keyword, quoted = '']) => {
    const name = unquoted(quoted).toLowerCase();
    const rule = COLLATIONS.find(([from]) => from.test(name));
    if (!rule) return all;
    note(`changed the collation ${name} to ${name.replace(...rule)}`);
    return `${keyword} ${name.replace(...rule)}`;
  });

const BEFORE_DEFINER = String.raw`^(\s*CREATE (?:OR REPLACE )?(?:ALGORITHM\s*=\s*\w+ )?)`;
const DEFINER = pattern`${BEFORE_DEFINER}DEFINER\s*=\s*${ACCOUNT}(?:\(\))?`;
const NO_DEFINER = pattern`${BEFORE_DEFINER}(?=(?:SQL SECURITY|VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT)\b)(?![^(]*\bSONAME\b)`;

export const accountName = (user: string, host: string): string =>
  `${unquoted(user)}@${unquoted(host).toLowerCase() || '%'}`;

/** An object whose definer does not exist fails when it is used. One without a definer would run as the operator's own account. */
export function withExistingDefiner(
  sql: Sql,
  accounts: ReadonlySet<string>,
  owner: string | undefined,
  note: Note,
): Sql {
  // mysqldump's placeholder, which it replaces by the real view
  if (sql.text.startsWith('/*!50001 CREATE VIEW')) return sql;
  return sql.replace(sql.is(DEFINER) ? DEFINER : NO_DEFINER, ([all = '', start, user = '', host = '']) => {
    if (accounts.has(accountName(user, host))) return all;
    const chosen = [unquoted(user), owner].find((name) => name && accounts.has(`${name}@%`)) ?? 'root';
    const change =
      user && !/^CURRENT_USER$/i.test(user)
        ? `changed the unknown DEFINER ${accountName(user, host)}`
        : 'set a missing DEFINER';
    note(`${change} to ${chosen}@%${chosen === 'root' ? ', who has all privileges' : ''}`);
    return `${start}DEFINER=${backquoted(chosen)}@\`%\` `;
  });
}

/**
 * Finds the databases that a statement names as targets of its writes, so that `import --database` can refuse
 * writes elsewhere. The bodies of stored programs are not examined.
 */

import { SYSTEM_SCHEMAS } from '../../../mysql/sql/catalog.ts';
import { unquoted } from '../../../mysql/sql/lexer.ts';
import { ALTER_DATABASE } from '../parse/classify-statements.ts';
import { IDENTIFIER, type MaskedSql, pattern } from '../parse/search-outside-quotes.ts';
import { type Token, tokensOf } from '../parse/tokens.ts';

/** The placeholder for a target database that cannot be determined from the statement's text. */
export const UNKNOWN_DATABASE = '';

/** Matches the start of an INSERT or REPLACE as dump tools write it, and captures the database, if named. */
const PLAIN_ROWS = /^(?:INSERT|REPLACE)(?: IGNORE)? +INTO (?:(`\w+`|\w+)\.)?(?:`[^`]+`|\w+) (?:\(|VALUES\b)/;

export function findWrittenDatabases(sql: MaskedSql): readonly string[] {
  // Plain INSERTs make up nearly all of a dump, so handle them without computing the costly `sql.mask`.
  const rows = PLAIN_ROWS.exec(sql.text);
  if (rows && sql.isPlainFrom(rows[0].length)) return rows[1] ? [unquoted(rows[1])] : [];
  const found: (readonly string[])[] = [];
  // With a custom DELIMITER, the text may hold several statements, so examine each one.
  for (let from = 0; from < sql.text.length;) {
    let end = endOf(sql, from);
    const one = sql.slice(from, end);
    const head = one.match(PROGRAM)[0];
    if (head) end = endOf(sql, Math.max(from, sql.mask.search(LAST_END)));
    found.push(head ? inProgram(one, head.length) : [...written(one), ...called(one)]);
    from = end + 1;
  }
  return found.flat();
}

const endOf = ({ mask }: MaskedSql, from: number): number =>
  (mask.indexOf(';', from) + 1 || mask.length + 1) - 1;

export const PROGRAM: RegExp = pattern`^\s*(?:CREATE|ALTER)\b(?: OR REPLACE\b)?(?:\s*(?:ALGORITHM|DEFINER|SQL SECURITY|AGGREGATE)\b[^]*?)?\s*(?<![@.$])\b(?:VIEW|PROCEDURE|FUNCTION|TRIGGER|EVENT)\b`;
/** Matches the last END in the text, which is taken to close the compound body of a stored program. */
const LAST_END = /\bEND\b(?!.*?\bEND\b)/is;

/** Returns the databases that the definition of a view or stored program names before its body. */
const inProgram = (sql: MaskedSql, from: number): readonly string[] =>
  qualifiers(until([...tokensOf(sql.slice(from))], bodyOf(sql.mask.slice(0, from))));

function bodyOf(head: string): readonly string[] {
  if (/EVENT$/i.test(head)) return ['DO'];
  return /TRIGGER$/i.test(head) ? ['EACH'] : ['(', 'AS'];
}

const MODIFIERS = ['LOW_PRIORITY', 'HIGH_PRIORITY', 'DELAYED', 'IGNORE', 'INTO'];
const READS = [
  'SELECT',
  'TABLE',
  'VALUES',
  '(',
  'DO',
  'SET',
  'SHOW',
  'EXPLAIN',
  'DESCRIBE',
  'DESC',
  'CHECK',
  'CHECKSUM',
];
const WHOLE_DATABASE = pattern`^\s*(?:USE|(?:CREATE|DROP) (?:DATABASE|SCHEMA)\b(?: IF (?:NOT )?EXISTS)?)\b\s*(${IDENTIFIER})`;

function written(sql: MaskedSql): readonly string[] {
  const database = sql.match(WHOLE_DATABASE)[1] ?? sql.match(ALTER_DATABASE)[1];
  if (database) return [unquoted(database)];
  const rest = tokensOf(sql);
  const verb = rest.next().value?.word ?? '';
  if (READS.includes(verb)) return [];
  switch (verb) {
    case 'INSERT':
    case 'REPLACE':
      for (const token of rest) if (!MODIFIERS.includes(token.word)) return qualifiers([token]);
      return [];
    case 'UPDATE':
    case 'DELETE':
      return joined([...rest]);
    case 'WITH': {
      const tokens = [...rest];
      const at = until(tokens, ['SELECT', 'UPDATE', 'DELETE']).length;
      return tokens[at]?.word === 'SELECT' ? [] : joined(tokens.slice(at + 1));
    }
    case 'CREATE':
      return qualifiers(until([...rest], ['(', 'LIKE', 'AS', 'SELECT', 'WITH']));
    case 'GRANT':
    case 'REVOKE':
      // Remove the backslashes with which a grant escapes the wildcard `_` in a database name.
      return qualifiers([...rest]).map((name) => name.replace(/\\(.)/g, '$1'));
    case 'PREPARE': {
      const text = sql.match(PREPARED)[1];
      return text ? findWrittenDatabases(sql.with(sql.unescaped(text))) : [];
    }
    case 'BINLOG':
    case 'IMPORT':
      return [UNKNOWN_DATABASE];
    default:
      return qualifiers([...rest].filter((_, at, all) => all[at - 1]?.word !== 'REFERENCES'));
  }
}

const PREPARED = pattern`\bFROM\s*('_*'|"_*")`;

/**
 * Returns the database of each qualified name outside parentheses. Inside them, a qualified name is usually
 * `table.column`.
 */
const qualifiers = (tokens: readonly Token[]): readonly string[] =>
  tokens.flatMap(({ qualifier, depth }) => (depth === 0 && qualifier) || []);

function until(tokens: readonly Token[], words: readonly string[]): readonly Token[] {
  const end = tokens.findIndex(({ word, depth }) => depth === 0 && words.includes(word));
  return end < 0 ? tokens : tokens.slice(0, end);
}

/**
 * Returns the databases of all tables that an UPDATE or DELETE joins, because the text alone does not show
 * which of them change. Subqueries are skipped, since they only read.
 */
function joined(tokens: readonly Token[]): readonly string[] {
  const found: string[] = [];
  /** The parenthesis depth at which the current join condition began, or Infinity outside one. */
  let condition = Number.POSITIVE_INFINITY;
  /** The parenthesis depth at which the current subquery began, or Infinity outside one. */
  let subquery = Number.POSITIVE_INFINITY;
  for (const [at, { word, qualifier, depth, isAll }] of tokens.entries()) {
    const before = tokens[at - 1]?.word;
    if (depth >= subquery) continue;
    subquery = Number.POSITIVE_INFINITY;
    if (depth === 0 && ['SET', 'WHERE', 'ORDER'].includes(word) && before !== 'FOR') break;
    if (depth < condition || (depth === condition && /^,$|JOIN$/.test(word)))
      condition = Number.POSITIVE_INFINITY;
    if (word === 'ON') condition = Math.min(condition, depth);
    else if (word === '(' && before === 'JSON_TABLE') subquery = depth + 1;
    else if (before === '(' && ['SELECT', 'WITH', 'TABLE', 'VALUES'].includes(word)) subquery = depth;
    else if (qualifier && !isAll && depth < condition) found.push(qualifier);
  }
  return found;
}

const CALL = pattern`(\bREFERENCES\s*)?(?<![\w$@.])(?!\d+\.)(${IDENTIFIER})\s*\.\s*${IDENTIFIER}\s*\(`;

/**
 * Returns the databases of the stored functions that the statement calls, since a function may write. Those
 * in the system schemas are known not to write, and are left out.
 */
const called = (sql: MaskedSql): readonly string[] =>
  sql
    .matches(CALL)
    .flatMap(([, reference, database = '']) => (reference ? [] : unquoted(database)))
    .filter((database) => !SYSTEM_SCHEMAS.includes(database));

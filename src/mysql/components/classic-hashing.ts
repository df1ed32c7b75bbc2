/**
 * Finds the table definitions that use MD5() or SHA1(). MySQL 9.6 moved these functions into the component
 * classic_hashing, and a table's definition may not call a function of a component. Most such tables stop an
 * upgrade, but one with a stored generated column passes it, and can then be neither read nor altered.
 */
import { compareVersions } from '../dialect-for-version.ts';
import { SERVER_SCHEMAS, shownTable } from '../sql/catalog.ts';
import { QUOTED_NAME, QUOTED_TEXT } from '../sql/lexer.ts';
import { quoteText, shownName } from '../sql/quote.ts';

export const CLASSIC_HASHING = 'classic_hashing';

export const hasBuiltInMd5 = (version: string): boolean => compareVersions(version, '9.6.0') < 0;

/** True if this version has MD5() built in, and can be upgraded in one step to a version that has not. */
export const canUpgradePastMd5 = (version: string): boolean =>
  compareVersions(version, '8.4.0') >= 0 && hasBuiltInMd5(version);

export const HASHING_REMEDY = 'use SHA2() there, or a plain column that a trigger fills';

/** An SQL condition for an expression that may call the functions. The server stores SHA1() as `sha(`. */
const mayCall = (expression: string, schema = 'TABLE_SCHEMA'): string =>
  `${schema} NOT IN (${SERVER_SCHEMAS.map(quoteText)}) AND (${expression} LIKE '%md5(%' OR ${expression} LIKE '%sha(%')`;

/**
 * Queries for the database, table, kind, name and expression of each candidate. A check comes without its
 * table, because a join with TABLE_CONSTRAINTS takes quadratic time. Its name is unique in its database.
 */
const QUERIES = [
  `SELECT TABLE_SCHEMA, TABLE_NAME, 'column', COLUMN_NAME, CONVERT(GENERATION_EXPRESSION USING utf8mb4)
    FROM information_schema.COLUMNS WHERE ${mayCall('GENERATION_EXPRESSION')}`,
  `SELECT TABLE_SCHEMA, TABLE_NAME, 'default of', COLUMN_NAME, CONVERT(COLUMN_DEFAULT USING utf8mb4)
    FROM information_schema.COLUMNS WHERE ${mayCall('COLUMN_DEFAULT')} AND EXTRA LIKE '%DEFAULT_GENERATED%'`,
  `SELECT TABLE_SCHEMA, TABLE_NAME, 'index', INDEX_NAME, CONVERT(EXPRESSION USING utf8mb4)
    FROM information_schema.STATISTICS WHERE ${mayCall('EXPRESSION')}`,
  `SELECT CONSTRAINT_SCHEMA, '' AS no_table, 'check', CONSTRAINT_NAME, CONVERT(CHECK_CLAUSE USING utf8mb4)
    FROM information_schema.CHECK_CONSTRAINTS WHERE ${mayCall('CHECK_CLAUSE', 'CONSTRAINT_SCHEMA')}`,
];

const QUOTED = new RegExp(`${QUOTED_TEXT}|${QUOTED_NAME}`, 'g');

/**
 * True if an expression calls MD5() or SHA1(), and does not merely mention one in a string or a quoted name.
 * The backslashes with which information_schema escapes the expression's quotes are removed first.
 */
const callsHash = (expression: string): boolean =>
  /\b(md5|sha)\(/.test(expression.replace(/\\(.)/gs, '$1').replace(QUOTED, ' '));

/** Describes each use, as in `shop.pages (column url_hash)`. The server must be 8.0.16 or later. */
export async function findHashingInTables(
  rowsOf: (query: string) => Promise<readonly (readonly string[])[]>,
): Promise<string[]> {
  const uses = new Set<string>();
  for (const query of QUERIES)
    for (const [schema = '', name = '', kind, part = '', expression = ''] of await rowsOf(query))
      if (callsHash(expression))
        uses.add(`${name ? shownTable({ schema, name }) : shownName(schema)} (${kind} ${shownName(part)})`);
  return [...uses].sort();
}

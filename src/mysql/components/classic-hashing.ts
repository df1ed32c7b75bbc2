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

const candidates = (
  kind: string,
  name: string,
  expression: string,
  from: string,
  condition = 'TRUE',
): string =>
  `SELECT TABLE_SCHEMA, TABLE_NAME, '${kind}' AS kind, ${name}, CONVERT(${expression} USING utf8mb4) AS expression
    FROM information_schema.${from} WHERE ${condition} AND TABLE_SCHEMA NOT IN (${SERVER_SCHEMAS.map(quoteText)})
    AND (${expression} LIKE '%md5(%' OR ${expression} LIKE '%sha(%') ORDER BY 1, 2, 4`;

/** The queries for expressions that may call the functions. The server stores SHA1() as `sha(`. */
const QUERIES = [
  candidates('column', 'COLUMN_NAME', 'GENERATION_EXPRESSION', 'COLUMNS'),
  candidates('default of', 'COLUMN_NAME', 'COLUMN_DEFAULT', 'COLUMNS', "EXTRA LIKE '%DEFAULT_GENERATED%'"),
  candidates('index', 'INDEX_NAME', 'EXPRESSION', 'STATISTICS'),
  candidates(
    'check',
    'CONSTRAINT_NAME',
    'CHECK_CLAUSE',
    'CHECK_CONSTRAINTS JOIN information_schema.TABLE_CONSTRAINTS USING (CONSTRAINT_SCHEMA, CONSTRAINT_NAME)',
    "CONSTRAINT_TYPE = 'CHECK'",
  ),
];

const QUOTED = new RegExp(`${QUOTED_TEXT}|${QUOTED_NAME}`, 'g');

/** True for a call outside of quotes. information_schema escapes an expression as if it were a string. */
const callsHash = (expression: string): boolean =>
  /\b(md5|sha)\(/.test(expression.replace(/\\(.)/gs, '$1').replace(QUOTED, ' '));

/** Describes each use, as in `shop.pages (column url_hash)`. The server must be 8.0.16 or later. */
export async function findHashingInTables(
  rowsOf: (query: string) => Promise<readonly (readonly string[])[]>,
): Promise<string[]> {
  const uses = new Set<string>();
  for (const query of QUERIES)
    for (const [schema = '', name = '', kind, part = '', expression = ''] of await rowsOf(query))
      if (callsHash(expression)) uses.add(`${shownTable({ schema, name })} (${kind} ${shownName(part)})`);
  return [...uses];
}

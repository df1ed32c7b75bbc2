/** The tables with full-text indexes on a server that only a script can reach: what it asks, and how its output is read. */
import { fromHex } from '../protocol/hex.ts';
import type { TableName } from '../sql/catalog.ts';
import { unescapedField } from '../sql/client-text.ts';
import { quoteText } from '../sql/quote.ts';
import { LAST_SPACE } from './recovery.ts';

export const FULL_TEXT_INDEXES = "information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT'";

const quoted = (column: string): string => `'\`', REPLACE(${column}, '\`', '\`\`'), '\`'`;

/** Its rows are statements. They print the id of the newest tablespace, and then for each table its name and SHOW CREATE TABLE. */
export const LISTING_QUERY = `SELECT ${quoteText(`${LAST_SPACE};`)};
SELECT DISTINCT CONCAT('SELECT ''', HEX(TABLE_SCHEMA), '.', HEX(TABLE_NAME), '''; SET @query = _utf8mb4 x''',
HEX(CONCAT('SHOW CREATE TABLE ', ${quoted('TABLE_SCHEMA')}, '.', ${quoted('TABLE_NAME')})),
'''; PREPARE one FROM @query; EXECUTE one;') FROM ${FULL_TEXT_INDEXES}`;

export interface Listing {
  readonly lastSpace: number;
  /** Without a definition where the server has refused to print it. */
  readonly tables: readonly (TableName & { readonly definition: string })[];
}

export const listingIn = (output: string): Listing => ({
  lastSpace: Number.parseInt(output, 10),
  tables: Array.from(
    output.matchAll(/^([\dA-F]+)\.([\dA-F]+)$(?:\n[^\t\n]*\t(CREATE TABLE [^\n]*))?/gm),
    ([, schema = '', name = '', definition = '']) => ({
      schema: fromHex(schema),
      name: fromHex(name),
      definition: unescapedField(definition),
    }),
  ),
});

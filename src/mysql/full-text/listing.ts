/** The tables with full-text indexes on a server that only a script can reach: what it asks, and how its output is read. */
import { fromHex } from '../protocol/hex.ts';
import type { TableName } from '../sql/catalog.ts';
import { unescapedField } from '../sql/client-text.ts';
import { quoteText } from '../sql/quote.ts';
import { LAST_SPACE } from './recovery.ts';
import { READ_STOPWORDS, type Stopwords, stopwordsIn } from './stopwords.ts';

export const FULL_TEXT_INDEXES = "information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT'";

const quoted = (column: string): string => `'\`', REPLACE(${column}, '\`', '\`\`'), '\`'`;

/** Its rows are statements. They print the id of the newest tablespace, and then for each table its name, definition and stopwords. */
export const LISTING_QUERY = `SELECT ${quoteText(`${LAST_SPACE};`)};
SELECT CONCAT('SELECT ''', db, '.', name, '''; SET @table = _utf8mb3 x''', db, HEX('/'), name, ''', @query = _utf8mb4 x''', shown,
  '''; PREPARE one FROM @query; EXECUTE one; ', ${quoteText(`${READ_STOPWORDS.join('; ')};`)})
FROM (SELECT DISTINCT HEX(TABLE_SCHEMA) AS db, HEX(TABLE_NAME) AS name,
  HEX(CONCAT('SHOW CREATE TABLE ', ${quoted('TABLE_SCHEMA')}, '.', ${quoted('TABLE_NAME')})) AS shown FROM ${FULL_TEXT_INDEXES}) AS indexed`;

export interface ListedTable extends TableName {
  /** Empty where the server has refused to print it. */
  readonly definition: string;
  readonly stopwords: Stopwords | undefined;
}

export interface Listing {
  readonly lastSpace: number;
  readonly tables: readonly ListedTable[];
}

function tableIn(output: string): ListedTable {
  const [schema = '', name = ''] = output.split(/[.\n]/, 2).map(fromHex);
  const [, definition = ''] = /\t(CREATE TABLE [^\n]*)/.exec(output) ?? [];
  return { schema, name, definition: unescapedField(definition), stopwords: stopwordsIn(output) };
}

export function listingIn(output: string): Listing {
  const [lastSpace = '', ...tables] = output.split(/\n(?=[\dA-F]+\.[\dA-F]+\n)/);
  return { lastSpace: Number.parseInt(lastSpace, 10), tables: tables.map(tableIn) };
}

/**
 * Lists the tables with full-text indexes on the temporary mysqld of a restore Job. Only a shell script can
 * reach that server, so this file builds the SQL that the script runs, and parses its output.
 */
import { fromHex } from '../agent-protocol/hex.ts';
import type { TableName } from '../sql/catalog.ts';
import { unescapedField } from '../sql/cli-escaping.ts';
import { quoteText } from '../sql/quote.ts';
import { LAST_SPACE } from './crash-recovery-file.ts';
import { READ_STOPWORDS, type Stopwords, stopwordsIn } from './stopwords.ts';

export const FULL_TEXT_INDEXES = "information_schema.STATISTICS WHERE INDEX_TYPE = 'FULLTEXT'";

const quoted = (column: string): string => `'\`', REPLACE(${column}, '\`', '\`\`'), '\`'`;

const TABLE = `${quoted('TABLE_SCHEMA')}, '.', ${quoted('TABLE_NAME')}`;
/**
 * Returns CONCAT arguments that generate SQL text. That text prepares and executes the statement that results
 * from concatenating `parts`.
 */
const running = (parts: string): string =>
  `'SET @query = _utf8mb4 x''', HEX(CONCAT(${parts})), '''; PREPARE one FROM @query; EXECUTE one; '`;

/**
 * A query that returns SQL statements as its rows. When run, those statements print the id of the newest
 * tablespace, and then for each table its name, whether it is readable, its definition and its stopwords.
 */
export const LISTING_QUERY = `SELECT ${quoteText(`${LAST_SPACE};`)};
SELECT CONCAT('SELECT ''', HEX(TABLE_SCHEMA), '.', HEX(TABLE_NAME), '''; SET @rows = NULL; ',
  ${running(`'SELECT COUNT(*) INTO @rows FROM (SELECT 1 FROM ', ${TABLE}, ' LIMIT 1) AS one'`)},
  'SELECT CONCAT(''readable '', @rows); ', ${running(`'SHOW CREATE TABLE ', ${TABLE}`)},
  'SET @table = IF(@rows IS NULL, NULL, _utf8mb3 x''', HEX(TABLE_SCHEMA), HEX('/'), HEX(TABLE_NAME), '''); ',
  ${quoteText(`${READ_STOPWORDS.join('; ')};`)})
FROM (SELECT DISTINCT CAST(TABLE_SCHEMA AS BINARY) AS TABLE_SCHEMA, CAST(TABLE_NAME AS BINARY) AS TABLE_NAME FROM ${FULL_TEXT_INDEXES}) AS indexed`;

export interface ListedTable extends TableName {
  /**
   * The output of SHOW CREATE TABLE. Empty if the table is unreadable, for example without its tablespace.
   */
  readonly definition: string;
  readonly stopwords: Stopwords | undefined;
}

export interface Listing {
  readonly lastSpace: number;
  readonly tables: readonly ListedTable[];
}

function tableIn(output: string): ListedTable {
  const [schema = '', name = ''] = output.split(/[.\n]/, 2).map(fromHex);
  const [, definition = ''] = /\nreadable \d\n[^\t]*\t(CREATE TABLE [^\n]*)/.exec(output) ?? [];
  return { schema, name, definition: unescapedField(definition), stopwords: stopwordsIn(output) };
}

export function parseTableListing(output: string): Listing {
  const [lastSpace = '', ...tables] = output.split(/\n(?=[\dA-F]+\.[\dA-F]+\n)/);
  return { lastSpace: Number.parseInt(lastSpace, 10), tables: tables.map(tableIn) };
}

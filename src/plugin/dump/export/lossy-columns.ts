/** Lists the columns to export, and finds those with values that a dump cannot reproduce exactly. */

import { type Column, listColumns, quoteTable, type TableName } from '../../../mysql/sql/catalog.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { CommandError } from '../../client/kubectl.ts';
import { type SqlSession, toBinary, toText } from '../../client/sql-session.ts';
import type { RowOptions } from './parse-mysqldump-options.ts';

/** A table with its columns. The names are binary strings (latin1), like all results of a SqlSession. */
export type ExportedTable = TableName & { readonly columns: readonly Column[] };

export const tablesOf = (
  session: SqlSession,
  database: string | undefined,
  names: readonly string[],
): Promise<readonly ExportedTable[]> => listColumns({ query: (sql) => session.rows(sql) }, database, names);

/**
 * The character sets that convert to UTF-8 and back without loss. In others, some byte sequences have no
 * Unicode character, or share one.
 */
const LOSSLESS_CHARSETS = [undefined, 'utf8mb4', 'utf8mb3', 'latin1'];
export const mayLoseBytes = ({ charset, type }: Column): boolean =>
  !LOSSLESS_CHARSETS.includes(charset) && type !== 'enum' && type !== 'set';

/** Returns an SQL condition that is true if converting the column's value to UTF-8 and back changes it. */
export const losesBytes = ({ name, charset }: Column): string =>
  `NOT CAST(CONVERT(CONVERT(${quoteName(name)} USING utf8mb4) USING ${charset}) AS BINARY) <=> CAST(${quoteName(name)} AS BINARY)`;

/**
 * True if the plugin must write the table's rows itself, because mysqldump could change values: it rounds a
 * FLOAT to six digits, and converts text to UTF-8.
 */
export const isLossyInMysqldump = ({ columns }: ExportedTable): boolean =>
  columns.some((column) => !column.generated && (column.type === 'float' || mayLoseBytes(column)));

interface Loss {
  /** An SQL condition that is true for the rows whose value the dump would change. */
  readonly condition: string;
  readonly what: string;
  /** True if such a value would make the dump impossible to load, so that the export must fail. */
  readonly isFatal?: boolean;
}

function lossesOf(column: Column, { foreign, charset }: RowOptions): readonly Loss[] {
  const name = quoteName(column.name);
  const text = `CAST(${name} AS CHAR)`;
  if (column.generated) return [];
  if (column.type === 'json') {
    const isUnreadable = `${name} IS NOT NULL AND IFNULL(${text}, '') = ''`;
    const again = `CAST(${text} AS JSON)`;
    return [
      {
        condition: isUnreadable,
        isFatal: true,
        what: 'the server prints no JSON that is longer than max_allowed_packet. Raise that, and export again',
      },
      {
        condition: `IF(${isUnreadable}, 0, ${name} <> ${again} OR CAST(${text} AS BINARY) <> CAST(${again} AS BINARY))`,
        what: 'JSON is dumped as text, so decimals become doubles, dates and binary strings become strings, and the last digit of a double can change',
      },
    ];
  }
  if (column.type === 'enum' && /[(,]''[,)]/.test(column.definition))
    return [{ condition: `${name} + 0 = 0`, what: "the error value of this ENUM becomes its member ''" }];
  if (foreign.length === 0) return [];
  const remedy = `. To keep them, export without ${foreign.join(' ')}`;
  if (column.type === 'float')
    return [
      {
        condition: `${name} <> CAST(${text} AS FLOAT)`,
        what: `mysqldump rounds FLOAT values to six digits${remedy}`,
      },
    ];
  if (mayLoseBytes(column) && charset !== 'binary')
    return [
      {
        condition: losesBytes(column),
        what: `mysqldump changes bytes that are no text in ${column.charset}${remedy}`,
      },
    ];
  return [];
}

/**
 * Returns the check for characters that the dump's character set lacks. The server replaces them with '?'
 * without a warning.
 */
function missingCharacters(column: Column, { charset }: RowOptions): readonly Loss[] {
  const isText = column.charset !== undefined || column.type === 'json';
  if (!isText || column.generated || ['utf8mb4', 'binary', 'auto'].includes(charset)) return [];
  const text = `CONVERT(${quoteName(column.name)} USING utf8mb4)`;
  return [
    {
      condition: `CAST(CONVERT(CONVERT(${text} USING ${charset}) USING utf8mb4) AS BINARY) <> CAST(${text} AS BINARY)`,
      what: `characters that ${charset} lacks become '?'. To keep them, export without --default-character-set`,
    },
  ];
}

/**
 * Scans the tables for values that the dump would change, and returns a warning for each affected column.
 * Only tables with a column at risk are read. Throws CommandError if a value would be missing from the dump.
 */
export async function inexactColumns(
  session: SqlSession,
  tables: readonly ExportedTable[],
  options: RowOptions,
): Promise<readonly string[]> {
  const lines: string[] = [];
  for (const table of tables) {
    const losses = table.columns.flatMap((column) =>
      [...lossesOf(column, options), ...missingCharacters(column, options)].map((loss) => ({
        ...loss,
        name: toText(`${table.schema}.${table.name}.${column.name}`),
      })),
    );
    if (losses.length === 0) continue;
    // Select the database, because the user's --where condition may refer to its other tables.
    if (options.where) await session.run(`USE ${quoteName(table.schema)}`);
    const [counts = []] = await session.rows(`SELECT ${losses.map((_, at) => `SUM(c${at})`)} FROM
      (SELECT ${losses.map(({ condition }, at) => `${condition} AS c${at}`)} FROM ${quoteTable(table)} ${whereOf(options)}) AS found`);
    for (const [at, { name, what, isFatal }] of losses.entries()) {
      if (!(Number(counts[at]) > 0)) continue;
      if (isFatal) throw new CommandError(`${name}: ${what}`);
      lines.push(`Not exact in ${counts[at]} of the rows of ${name}: ${what}.`);
    }
  }
  return lines;
}

/**
 * Returns the WHERE clause for the user's --where option. The condition is not put in parentheses and is
 * followed by a newline, because it may end with LIMIT or a comment.
 */
export const whereOf = ({ where }: RowOptions): string => (where ? `WHERE ${toBinary(where)}\n` : '');

/** The columns of an export, and which of them hold values that would not come back as they are. */

import { type Column, listColumns, quoteTable, type TableName } from '../../../mysql/sql/catalog.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { CommandError } from '../../client/kubectl.ts';
import { type SqlSession, toBinary, toText } from '../../client/sql-session.ts';
import type { RowOptions } from './options.ts';

/** Its names are binary strings, like all that comes from a SqlSession. */
export type Table = TableName & { readonly columns: readonly Column[] };

export const tablesOf = (
  session: SqlSession,
  database: string | undefined,
  names: readonly string[],
): Promise<readonly Table[]> => listColumns({ query: (sql) => session.rows(sql) }, database, names);

/** In the others, some bytes have no character in Unicode, or share one. */
const CONVERTIBLE = [undefined, 'utf8mb4', 'utf8mb3', 'latin1'];
export const mayLoseBytes = ({ charset, type }: Column): boolean =>
  !CONVERTIBLE.includes(charset) && type !== 'enum' && type !== 'set';

/** SQL: the value is another after a conversion to UTF-8 and back. */
export const losesBytes = ({ name, charset }: Column): string =>
  `NOT CAST(CONVERT(CONVERT(${quoteName(name)} USING utf8mb4) USING ${charset}) AS BINARY) <=> CAST(${quoteName(name)} AS BINARY)`;

/** mysqldump prints six digits of a FLOAT, and converts text to UTF-8. */
export const needsOwnRows = ({ columns }: Table): boolean =>
  columns.some((column) => !column.generated && (column.type === 'float' || mayLoseBytes(column)));

interface Loss {
  /** SQL. */
  readonly condition: string;
  readonly what: string;
  /** The dump could not be loaded. */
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

/** The server converts text to the character set of the dump, without a warning. */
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

/** A line for each column that has such a value. It reads the tables that may have one. Throws CommandError for a value that would be missing. */
export async function inexactColumns(
  session: SqlSession,
  tables: readonly Table[],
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
    // a condition may name other tables of the database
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

/** It may end with LIMIT, or with a comment. */
export const whereOf = ({ where }: RowOptions): string => (where ? `WHERE ${toBinary(where)}\n` : '');

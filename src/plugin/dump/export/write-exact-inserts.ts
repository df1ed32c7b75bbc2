/**
 * Writes the INSERT statements of an export when mysqldump would change values. mysqldump then produces only
 * the rest of the dump, and the rows are spliced into its output.
 */

import { randomBytes } from 'node:crypto';
import { type Column, exactFloat, isFloat, quoteTable } from '../../../mysql/sql/catalog.ts';
import { lockTimeoutFor } from '../../../mysql/sql/lock-timeouts.ts';
import { quoteName } from '../../../mysql/sql/quote.ts';
import { CLIENT_PREAMBLE } from '../../../mysql/sql/session-init-sql.ts';
import { CommandError, type PodProcess } from '../../client/kubectl.ts';
import { LOGIN_OPTIONS, toText } from '../../client/sql-session.ts';
import { DumpReader, tableOf } from '../parse/classify-statements.ts';
import { type ExportedTable, losesBytes, mayLoseBytes, whereOf } from './lossy-columns.ts';
import type { RowOptions } from './parse-mysqldump-options.ts';

const NO_ROWS = '0 AND 0x726f7773';
/**
 * A mysqldump option that selects no rows. Unlike `--no-data`, it keeps the statements that surround each
 * table's rows.
 */
export const WITHOUT_ROWS = `--where=${NO_ROWS}`;
/**
 * The mysql command that reads the rows. It prints one row per line, and escapes tabs, line feeds, NUL and
 * backslashes as an SQL string does.
 */
export const ROW_CLIENT: readonly string[] = [
  'mysql',
  ...LOGIN_OPTIONS,
  ...[
    '--batch',
    '--skip-column-names',
    '--quick',
    '--skip-reconnect',
    '--binary-mode',
    '--binary-as-hex',
    '--unbuffered',
    '--local-infile=0',
  ],
];
const SNAPSHOT = `${CLIENT_PREAMBLE}, ${lockTimeoutFor('exportTables')}, net_write_timeout = 86400, wait_timeout = 86400;
START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY;
SAVEPOINT unlocked;`;
/** The size at which a multi-row INSERT ends and a new one begins, as in mysqldump. */
const MAX_INSERT_BYTES = 1_000_000;

/**
 * How to export a column: the expressions to select, and a function that turns their values into an SQL
 * literal.
 */
interface ColumnFormat {
  readonly selected: readonly string[];
  readonly literal: (fields: readonly string[]) => string;
}

const ESCAPES: Readonly<Record<string, string>> = { "'": "\\'", '\r': '\\r', '\x1a': '\\Z' };
const SPECIAL = new RegExp(`[${Object.keys(ESCAPES).join('')}]`, 'g');
const quoted = (field = ''): string => `'${field.replace(SPECIAL, (char) => ESCAPES[char] ?? char)}'`;

function formatOf(column: Column): ColumnFormat {
  const name = quoteName(column.name);
  const { type } = column;
  // Negative zero needs an exponent, or the server would read it as the integer 0.
  if (isFloat(type))
    return { selected: [exactFloat(name)], literal: ([value = '']) => (value === '-0' ? '-0e0' : value) };
  if (/^(\w*int|decimal)$/.test(type) && !type.endsWith('point'))
    return { selected: [name], literal: ([value = '']) => value };
  if (/binary|blob|bit|vector|geom|point|linestring|polygon/.test(type))
    return {
      selected: [/binary|blob/.test(type) ? name : `CAST(${name} AS BINARY)`],
      literal: ([value = '']) => (value === '0x' ? "''" : value),
    };
  // Select ISNULL() too, because the client prints NULL and the string 'NULL' alike.
  return {
    selected: [
      `ISNULL(${name})`,
      name,
      ...(mayLoseBytes(column) ? [`IF(${losesBytes(column)}, CAST(${name} AS BINARY), NULL)`] : []),
    ],
    literal: ([isNull, text, bytes = 'NULL']) => {
      if (isNull === '1') return 'NULL';
      return bytes === 'NULL' ? quoted(text) : bytes;
    },
  };
}

/** Converts the mysql client's output lines for one table into INSERT statements. */
export class RowWriter {
  readonly select: string;
  readonly #head: string;
  readonly #formats: readonly ColumnFormat[];
  readonly #maxBytes: number;
  /** The length in bytes of the INSERT that is being written, or 0 if none is open. */
  #length = 0;

  constructor(table: ExportedTable, options: RowOptions) {
    const stored = table.columns.filter(({ generated }) => !generated);
    const isNamed =
      options.namesColumns || table.columns.some((column) => column.generated || column.isInvisible);
    const names = isNamed ? ` (${stored.map(({ name }) => quoteName(name)).join(', ')})` : '';
    this.#head = `${options.verb} INTO ${quoteName(table.name)}${names} VALUES `;
    this.#formats = stored.map(formatOf);
    this.#maxBytes = options.isExtended ? MAX_INSERT_BYTES : 0;
    const selected = this.#formats.flatMap((form) => form.selected).join() || '0';
    // Select the database, because the user's --where condition may refer to its other tables.
    this.select = `USE ${quoteName(table.schema)};\nSELECT ${selected} FROM ${quoteTable(table)} ${whereOf(options)}`;
  }

  row(line: string): string {
    const fields = line.split('\t');
    const row = `(${this.#formats.map(({ selected, literal }) => literal(fields.splice(0, selected.length)))})`;
    const before =
      this.#length > 0 && this.#length + row.length < this.#maxBytes ? ',' : this.end() + this.#head;
    this.#length += before.length + row.length;
    return before + row;
  }

  end(): string {
    const wasOpen = this.#length > 0;
    this.#length = 0;
    return wasOpen ? ';\n' : '';
  }
}

/**
 * Splits a dump without rows at the places where each table's rows belong. The rows of `tables[i]` go between
 * `texts[i]` and `texts[i + 1]`.
 */
export async function cutAtRows(
  dumpWithoutRows: Buffer,
  database: string | undefined,
  known: readonly ExportedTable[],
): Promise<{ readonly texts: readonly string[]; readonly tables: readonly ExportedTable[] }> {
  const byName = new Map(known.map((table) => [`${table.schema}.${table.name}`, table]));
  const lines = dumpWithoutRows.toString('latin1').split(/(?<=\n)/);
  const starts: number[] = [0];
  const tables: ExportedTable[] = [];
  for await (const statement of new DumpReader(database).statements([dumpWithoutRows])) {
    if (statement.kind !== 'alter table' || !statement.sql.is(/\bENABLE KEYS\s*$/)) continue;
    const name = tableOf(statement);
    const table = byName.get(name) ?? byName.get(name.toLowerCase());
    if (!table) throw new CommandError(`${toText(name)} was created during the export: export again`);
    starts.push(statement.line - 1);
    tables.push(table);
  }
  const texts = starts.map((start, at) =>
    lines
      .slice(start, starts[at + 1])
      .join('')
      .replaceAll(`-- WHERE:  ${NO_ROWS}\n`, ''),
  );
  return { texts, tables };
}

/**
 * Yields the complete dump: the parts from mysqldump, with each table's rows between them. All rows come from
 * one snapshot. `client` must be running ROW_CLIENT.
 */
export async function* withRows(
  client: PodProcess,
  { texts, tables }: Awaited<ReturnType<typeof cutAtRows>>,
  options: RowOptions,
): AsyncIterable<Buffer> {
  const end = randomBytes(8).toString('hex');
  const writers = tables.map((table) => new RowWriter(table, options));
  // Rolling back to the savepoint releases the metadata lock, so DDL on a table waits only while it is read.
  const script = writers.map(
    ({ select }) => `${select};\nROLLBACK TO SAVEPOINT unlocked;\nSELECT '${end}';\n`,
  );
  client.stdin.write(`${SNAPSHOT}\n${script.join('')}`, 'latin1');
  if (writers.length === 0) client.stdin.end();
  let done = 0;
  let partial = '';
  let text = texts[0] ?? '';
  for await (const chunk of client.stdout as AsyncIterable<Buffer>) {
    const lines = chunk.toString('latin1').split('\n');
    lines[0] = partial + lines[0];
    partial = lines.pop() ?? '';
    for (const line of lines)
      text += line === end ? `${writers[done]?.end()}${texts[++done]}` : writers[done]?.row(line);
    if (done === writers.length) break;
    yield Buffer.from(text, 'latin1');
    text = '';
  }
  if (done < writers.length)
    throw (
      (await client.ended) ?? new CommandError('the output of the mysql client ended early: export again')
    );
  yield Buffer.from(text, 'latin1');
}

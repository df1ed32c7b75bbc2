/**
 * Reads and edits the lines that SHOW CREATE TABLE prints for keys and constraints. This file does no I/O.
 */

import { type Bytes, bytesOf, textOf } from '../../mysql/copy/raw-bytes-session.ts';
import { quoteTable, type TableName } from '../../mysql/sql/catalog.ts';
import { QUOTED_NAME, unquoted } from '../../mysql/sql/lexer.ts';
import { itemsOf } from '../../mysql/sql/parse-show-create-table.ts';
import { quoteName } from '../../mysql/sql/quote.ts';
import { hasValues, listOf, matches } from './column-sql.ts';
import { named, type TableShape } from './table-shape.ts';

export interface Constraint {
  readonly name: string;
  readonly isForeignKey: boolean;
  /** The line without CONSTRAINT and the name. */
  readonly body: Bytes;
}

const NAMES = `\\(${QUOTED_NAME}(?:, ?${QUOTED_NAME})*\\)`;
const CONSTRAINT = new RegExp(`^CONSTRAINT (${QUOTED_NAME}) (.*)$`, 's');
const FOREIGN_KEY = new RegExp(
  `^((?:CONSTRAINT ${QUOTED_NAME} )?FOREIGN KEY (${NAMES}) REFERENCES )(?:(${QUOTED_NAME})\\.)?(${QUOTED_NAME}) (${NAMES})`,
);
const INDEX = new RegExp(`^(?:(\\w+) )?KEY (${QUOTED_NAME}) (.*)$`, 's');
const NOT_ENFORCED = ' /*!80016 NOT ENFORCED */';

const nameIn = (quoted: Bytes): string => unquoted(textOf(quoted));
export const namesIn = (text: Bytes): string[] =>
  (text.match(new RegExp(QUOTED_NAME, 'g')) ?? []).map(nameIn);

/** Returns the lines of a table's keys and constraints. */
export const keyLinesOf = ({ statement }: Pick<TableShape, 'statement'>): Bytes[] =>
  itemsOf(statement).filter((item) => !item.startsWith('`'));

export const constraintsOf = (shape: Pick<TableShape, 'statement'>): Constraint[] =>
  keyLinesOf(shape).flatMap((line) => {
    const [, name, body = ''] = CONSTRAINT.exec(line) ?? [];
    return name ? { name: nameIn(name), body, isForeignKey: body.startsWith('FOREIGN KEY') } : [];
  });

/**
 * Returns `key NAME` or `constraint NAME` for a line, with the name in lower case. The first word is needed
 * because an index and a constraint can have the same name.
 */
export const keyNameIn = (line: Bytes): string =>
  `${line.startsWith('CONSTRAINT ') ? 'constraint' : 'key'} ${namesIn(line)[0]?.toLowerCase()}`;

/** Returns the table to which a foreign key of a table in the database `schema` refers. */
export function parentIn(line: Bytes, schema: string): TableName {
  const [, , , ownSchema, name = ''] = FOREIGN_KEY.exec(line) ?? [];
  return { schema: ownSchema ? nameIn(ownSchema) : schema, name: nameIn(name) };
}

/** Returns a foreign key's line with another parent table, and with other referenced `columns` if given. */
export function withParent(line: Bytes, parent: TableName, columns?: readonly string[]): Bytes {
  const [whole = '', start, , , , referenced] = FOREIGN_KEY.exec(line) ?? [];
  const list = columns ? bytesOf(`(${listOf('', named(columns))})`) : referenced;
  return `${start}${bytesOf(quoteTable(parent))} ${list}${line.slice(whole.length)}`;
}

export const dropClauseOf = ({ name, isForeignKey }: Constraint): Bytes =>
  bytesOf(`DROP ${isForeignKey ? 'FOREIGN KEY' : 'CHECK'} ${quoteName(name)}`);

/**
 * Returns the ALTER TABLE that replaces constraints by others, without copying the table or blocking writes.
 * MySQL can add a CHECK in that way only if it is not enforced.
 */
export function replaceConstraints(
  shape: TableShape,
  pairs: readonly (readonly [old: Constraint, now: Constraint])[],
): Bytes {
  const columnLists = pairs.map(([{ body }]) => `${namesIn(FOREIGN_KEY.exec(body)?.[2] ?? '')}`);
  // If MySQL has created an index implicitly for a foreign key, it would build that index anew under the
  // key's new name. Renaming the index to its own name prevents that, because it then counts as created by
  // the user.
  const keptIndexes = keyLinesOf(shape).flatMap((line) => {
    const [, kind, name, columns = ''] = INDEX.exec(line) ?? [];
    return name && !kind && columnLists.includes(`${namesIn(columns)}`)
      ? `RENAME INDEX ${name} TO ${name}`
      : [];
  });
  const clauses = pairs.flatMap(([old, { name, body, isForeignKey }]) => [
    dropClauseOf(old),
    `ADD CONSTRAINT ${bytesOf(quoteName(name))} ${body}${isForeignKey || body.endsWith(NOT_ENFORCED) ? '' : ' NOT ENFORCED'}`,
  ]);
  return `ALTER TABLE ${bytesOf(quoteTable(shape))} ${[...keptIndexes, ...clauses].join(', ')}, ALGORITHM = INPLACE, LOCK = NONE`;
}

/**
 * Returns the query for the rows that violate the key or constraint in `line`, and so keep it from being
 * added. Returns undefined if there is nothing to check, as for an index that is not unique.
 */
export function selectViolations(table: TableName, line: Bytes): string | undefined {
  const from = `FROM ${quoteTable(table)} AS child`;
  const [, , referring, , , referenced] = FOREIGN_KEY.exec(line) ?? [];
  if (referring && referenced) {
    const columns = named(namesIn(referring));
    const isParent = matches('parent', named(namesIn(referenced)), 'child', columns);
    return `SELECT * ${from} WHERE ${hasValues('child', columns)} AND NOT EXISTS (SELECT 1 FROM ${quoteTable(parentIn(line, table.schema))} AS parent WHERE ${isParent})`;
  }
  const [, , body = ''] = CONSTRAINT.exec(line) ?? [];
  if (body.startsWith('CHECK ') && !body.endsWith(NOT_ENFORCED))
    return `SELECT * ${from} WHERE ${textOf(body.slice('CHECK '.length))} IS FALSE`;
  const [, kind, , parts = ''] = INDEX.exec(line) ?? [];
  const columns = named(namesIn(parts));
  if (kind !== 'UNIQUE' || columns.length === 0) return undefined;
  return `SELECT ${listOf('', columns)} ${from} WHERE ${hasValues('', columns)} GROUP BY ${listOf('', columns)} HAVING COUNT(*) > 1`;
}

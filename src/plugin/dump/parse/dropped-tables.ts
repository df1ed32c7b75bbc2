/** Parses the list of tables in a DROP TABLE statement. */

import { unquoted } from '../../../mysql/sql/lexer.ts';
import type { Statement } from './classify-statements.ts';
import { IDENTIFIER, pattern } from './search-outside-quotes.ts';

export type TableName = Pick<Statement, 'database' | 'table'>;

const DROP = pattern`^\s*DROP TABLES?\b(?: IF EXISTS\b)?`;
const LISTED = pattern`^\s*(?:(${IDENTIFIER})\s*\.\s*)?(${IDENTIFIER})`;

/** Returns the tables that a DROP TABLE names, and none for any other statement. */
export function droppedTables({ kind, sql, database: current }: Statement): readonly TableName[] {
  const [drop] = kind === 'other' ? sql.match(DROP) : [];
  if (!drop) return [];
  return sql.list(drop.length).items.map((item) => {
    const [, database = '', table = ''] = item.match(LISTED);
    return { database: unquoted(database) || current, table: unquoted(table) };
  });
}

export const dropsDatabase = ({ kind, sql }: Statement): boolean =>
  kind === 'database' && sql.is(/^\s*DROP\b/i);

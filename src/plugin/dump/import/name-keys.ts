/** Compares the names in a dump with those on the server. */

import { isUtf8 } from 'node:buffer';
import { toBinary, toText } from '../../client/sql-session.ts';
import type { TableName } from '../parse/dropped-tables.ts';

export interface ServerNames {
  /** True if the server has lower_case_table_names, and so ignores the case of database and table names. */
  readonly ignoresCase?: boolean;
}

/** Decodes a name. One that is not valid UTF-8 is taken to be latin1, as in old dumps. */
const decoded = (name: string): string => (isUtf8(Buffer.from(name, 'latin1')) ? toText(name) : name);

/** Returns the name of a database or table as the server stores it. */
export const storedName = (name: string, { ignoresCase }: ServerNames): string =>
  toBinary(ignoresCase ? decoded(name).toLowerCase() : decoded(name));

/** Returns a string that is equal for all spellings of one table's name. */
export const tableKey = ({ database, table }: TableName, server: ServerNames): string =>
  `${storedName(database, server)}\0${storedName(table, server)}`;

/** Returns a string that is equal for all spellings of the name of one column or constraint. */
export const columnKey = (name: string): string => decoded(name).toLowerCase();

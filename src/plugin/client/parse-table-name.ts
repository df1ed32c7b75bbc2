/** Parses the name of a table on the command line. */
import type { UndoTable } from '../../api/undo.ts';

const NAME = '(`(?:[^`]|``)+`|[^.`]+)';
const QUALIFIED = new RegExp(`^${NAME}\\.${NAME}$`);

/** Parses DATABASE.TABLE, in which a name with a dot is in backquotes. Returns undefined for other text. */
export function parseQualifiedTable(text: string): UndoTable | undefined {
  const [, database, table] = QUALIFIED.exec(text) ?? [];
  return database && table ? { database: unquoted(database), table: unquoted(table) } : undefined;
}

const unquoted = (name: string): string =>
  name.startsWith('`') ? name.slice(1, -1).replaceAll('``', '`') : name;

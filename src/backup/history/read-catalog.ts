/** Asks a running member what the binary log does not say: which foreign keys and tables there are now. */
import { quoteText, shownName } from '../../mysql/sql/quote.ts';
import { messageOf } from '../../util/error-message.ts';
import { type Cascade, cascadingChanges, mayMissCascades, noteOnParents } from './cascades.ts';
import type { MemberLog } from './member-files.ts';
import { isSameName, type Query, rowChangeKey } from './query.ts';

/** The members in the order in which they are asked. */
export type Members = readonly Pick<MemberLog, 'rows'>[];

const CASCADES_QUERY = `SELECT CONSTRAINT_SCHEMA AS childSchema, TABLE_NAME AS child,
    UNIQUE_CONSTRAINT_SCHEMA AS parentSchema, REFERENCED_TABLE_NAME AS parent,
    DELETE_RULE AS onDelete, UPDATE_RULE AS onUpdate
  FROM information_schema.REFERENTIAL_CONSTRAINTS
  WHERE DELETE_RULE IN ('CASCADE', 'SET NULL') OR UPDATE_RULE IN ('CASCADE', 'SET NULL')
  ORDER BY parentSchema, parent`;

/** Returns the query with the changes of parents that cascade into its tables. `note` gets their names. */
export async function withParents(
  query: Query,
  members: Members,
  note: (text: string) => void,
): Promise<Query> {
  if (!mayMissCascades(query)) return query;
  let cascades: readonly Cascade[];
  try {
    cascades = await readCascades(members);
  } catch (error) {
    note(
      `parent tables were not included, because the foreign keys could not be read (${messageOf(error)}). If a delete or update may have cascaded, search for the parent too`,
    );
    return query;
  }
  const changes = cascadingChanges(query, cascades);
  if (changes.length === 0) return query;
  note(noteOnParents(changes));
  return { ...query, cascading: new Set(changes.map(rowChangeKey)) };
}

async function readCascades(members: Members): Promise<Cascade[]> {
  return (await firstAnswer(members, CASCADES_QUERY)).flatMap((row) =>
    (['delete', 'update'] as const).flatMap((kind): Cascade[] => {
      const rule = kind === 'delete' ? row.onDelete : row.onUpdate;
      if (rule !== 'CASCADE' && rule !== 'SET NULL') return [];
      const child = { database: row.childSchema ?? '', table: row.child ?? '' };
      return [
        {
          cause: { kind, database: row.parentSchema ?? '', table: row.parent ?? '' },
          effect: { kind: rule === 'CASCADE' ? kind : 'update', ...child },
        },
      ];
    }),
  );
}

/**
 * Returns a note for each name of the query that the server does not have. It returns none if no member
 * answers, because the search's result is right without them.
 */
export async function notesOnUnknownNames(
  { database, tables = [] }: Query,
  members: Members,
): Promise<string[]> {
  const find = (view: string, conditions: readonly string[], column: string) =>
    firstAnswer(
      members,
      `SELECT DISTINCT ${column} AS name FROM information_schema.${view} WHERE ${conditions.join(' AND ')}`,
    );
  const advice = 'exists now. Check the spelling, or search a longer period if it was dropped or renamed';
  try {
    if (database !== undefined) {
      const schemas = await find('SCHEMATA', [isAmong('SCHEMA_NAME', [database])], 'SCHEMA_NAME');
      if (schemas.length === 0) return [`no database ${shownName(database)} ${advice}`];
    }
    if (tables.length === 0) return [];
    const inDatabase = database === undefined ? [] : [isAmong('TABLE_SCHEMA', [database])];
    const known = await find('TABLES', [isAmong('TABLE_NAME', tables), ...inDatabase], 'TABLE_NAME');
    const prefix = database === undefined ? '' : `${shownName(database)}.`;
    return tables
      .filter((table) => !known.some(({ name }) => isSameName(table, name ?? '')))
      .map((table) => `no table ${prefix}${shownName(table)} ${advice}`);
  } catch {
    return [];
  }
}

/** Returns a condition that ignores letter case, as the filters of a search do. */
const isAmong = (column: string, names: readonly string[]): string =>
  `CONVERT(${column} USING utf8mb4) COLLATE utf8mb4_general_ci IN (${names.map((name) => quoteText(name)).join(', ')})`;

export async function firstAnswer(members: Members, sql: string): ReturnType<MemberLog['rows']> {
  let failure: unknown = new Error('no member was read');
  for (const { rows } of members) {
    try {
      return await rows(sql);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

/** Triggers, views, routines and events run with their definer's privileges, and fail once it lacks them. */

import { andMore } from '../../util/and-more.ts';
import type { Grant } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';

/** The stored objects of one kind that one account has defined in one database. */
export interface StoredObjects {
  readonly database: string;
  /** `user@host` */
  readonly definer: string;
  readonly kind: keyof typeof KINDS;
  /** The first by name. */
  readonly name: string;
  readonly count: number;
  /** False with SQL SECURITY INVOKER. The definer can still read their text. */
  readonly runsAsDefiner: boolean;
  /** `privilege`: on the database as a whole; roles and grants on tables are not counted. */
  readonly lacks?: 'account' | 'privilege' | undefined;
  /** Another database that their text mentions. If it is set, they are judged by the grants on that one. */
  readonly uses?: string | undefined;
  /** Their text could not be searched, so `uses` is only a possibility. */
  readonly isPresumed?: boolean;
}

/** `needs`: the privilege without which none of them runs. */
export const KINDS = {
  trigger: {
    table: 'TRIGGERS',
    prefix: 'TRIGGER',
    security: "'DEFINER'",
    needs: 'TRIGGER',
    text: 'ACTION_STATEMENT',
  },
  view: {
    table: 'VIEWS',
    prefix: 'TABLE',
    security: 'SECURITY_TYPE',
    needs: 'SELECT',
    text: 'VIEW_DEFINITION',
  },
  routine: {
    table: 'ROUTINES',
    prefix: 'ROUTINE',
    security: 'SECURITY_TYPE',
    needs: 'EXECUTE',
    text: 'ROUTINE_DEFINITION',
  },
  event: {
    table: 'EVENTS',
    prefix: 'EVENT',
    security: "'DEFINER'",
    needs: 'EVENT',
    text: 'EVENT_DEFINITION',
  },
} as const;

/** In another character set than the column's, the server would scan all accounts for each definer. */
const IS_DEFINER =
  'User = LEFT(o.definer, CHAR_LENGTH(o.definer) - CHAR_LENGTH(o.at) - 1) AND Host = CONVERT(o.at USING ascii)';

export async function readStoredObjects({ server }: MemberSession): Promise<StoredObjects[]> {
  const found: StoredObjects[] = [];
  for (const [kind, { table, prefix, security, needs }] of Object.entries(KINDS)) {
    const rows = await server.rows(`SELECT o.*, CASE
        WHEN NOT EXISTS (SELECT 1 FROM mysql.user WHERE ${IS_DEFINER}) THEN 'account'
        WHEN NOT EXISTS (SELECT 1 FROM mysql.user WHERE ${IS_DEFINER} AND ${needs}_priv = 'Y')
          AND NOT EXISTS (SELECT 1 FROM mysql.db d FORCE INDEX (User) WHERE ${IS_DEFINER} AND ${needs}_priv = 'Y' AND CAST(o.db AS BINARY) LIKE d.Db) THEN 'privilege' END AS lacks
      FROM (SELECT ${prefix}_SCHEMA AS db, DEFINER AS definer, ${security} AS security, SUBSTRING_INDEX(DEFINER, '@', -1) AS at,
          MIN(${prefix}_NAME) AS name, COUNT(*) AS count
        FROM information_schema.${table} WHERE DEFINER NOT LIKE 'mysql.%' GROUP BY 1, 2, 3, 4) o ORDER BY db, name`);
    for (const row of rows)
      found.push({
        database: String(row.db),
        definer: String(row.definer),
        kind: kind as StoredObjects['kind'],
        name: String(row.name),
        count: Number(row.count),
        runsAsDefiner: row.security !== 'INVOKER',
        lacks: (row.lacks ?? undefined) as StoredObjects['lacks'],
      });
  }
  return found;
}

export const definedBy = (user: string, all: readonly StoredObjects[]): StoredObjects[] =>
  all.filter(({ definer }) => definer === `${user}@%`);

/** With lower_case_table_names, the server spells it in lower case. */
export const isIn = (database: string, objects: Pick<StoredObjects, 'database'>): boolean =>
  objects.database === database || objects.database === database.toLowerCase();

export const mayRun = ({ kind }: StoredObjects, grants: readonly Grant[]): boolean =>
  grants.some(({ privileges }) => privileges.includes(KINDS[kind].needs));

const DML = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'EXECUTE'];
const DDL = ['CREATE', 'ALTER', 'DROP', 'INDEX', 'CREATE VIEW', 'CREATE TEMPORARY TABLES'];
/** The privileges that each kind may use in any database. Their text is not parsed for the ones that it does use. */
const MAY_USE: Readonly<Record<StoredObjects['kind'], readonly string[]>> = {
  view: DML,
  trigger: DML,
  routine: [...DML, ...DDL],
  event: [...DML, ...DDL],
};

/** Those of one definer that may fail once it has only the grants `after`. */
export const endangered = (
  defined: readonly StoredObjects[],
  before: readonly Grant[],
  after: readonly Grant[],
): StoredObjects[] =>
  defined.filter((objects) => {
    const { kind, uses } = objects;
    const database = uses ?? objects.database;
    const needed = uses ? MAY_USE[kind] : [...MAY_USE[kind], KINDS[kind].needs];
    const applies = ({ on }: Grant) => on === '*.*' || isIn(on.replace(/\..*/, ''), { database });
    const losesAny = ({ on, privileges }: Grant) => {
      const kept = after.filter((one) => one.on === on || (applies(one) && one.on.endsWith('.*')));
      return needed.some(
        (used) => privileges.includes(used) && !kept.some((one) => one.privileges.includes(used)),
      );
    };
    return objects.runsAsDefiner && before.filter(applies).some(losesAny);
  });

const MOST_NAMED = 4;

function nameOf({ kind, database, name, uses, isPresumed }: StoredObjects): string {
  const object = `the ${kind} ${database}.${name}`;
  if (!uses) return object;
  return isPresumed
    ? `${object} (which could not be searched for ${uses})`
    : `${object} (which mentions ${uses})`;
}

export function inWords(all: readonly StoredObjects[]): string {
  const named = all.slice(0, MOST_NAMED).map(nameOf);
  const total = all.reduce((sum, { count }) => sum + count, 0);
  return andMore(named, total);
}

export const REDEFINE = 'drop these, or create them again as another user';

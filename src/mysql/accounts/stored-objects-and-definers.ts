/**
 * Lists stored objects (triggers, views, routines and events), and finds those that a change of grants may
 * break. They run with their definer's privileges, and fail once the definer lacks them.
 */

import { abbreviateList } from '../../util/abbreviate-list.ts';
import type { Grant } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { columnOf } from './grant-table-expressions.ts';

/** The stored objects of one kind that one account has defined in one database. */
export interface StoredObjects {
  readonly database: string;
  /** The definer's account, as `user@host`. */
  readonly definer: string;
  readonly kind: keyof typeof STORED_OBJECT_KINDS;
  /** The alphabetically first name among these objects. */
  readonly name: string;
  readonly count: number;
  /**
   * True if the objects run with their definer's privileges, and false for SQL SECURITY INVOKER. Either way
   * the definer's account can read their definitions.
   */
  readonly runsAsDefiner: boolean;
  /**
   * What the definer lacks to run these objects: its `account`, or the `privilege`. It is undefined if the
   * definer has both. Only global and database grants count, not roles or table grants.
   */
  readonly lacks?: 'account' | 'privilege' | undefined;
  /**
   * Another database that the objects' definitions mention. If it is set, `objectsAtRiskFromGrantChange`
   * checks the grants on that database instead of those on the objects' own.
   */
  readonly uses?: string | undefined;
  /**
   * True if the objects' definitions could not be searched, so that they are only assumed to mention `uses`.
   */
  readonly isPresumed?: boolean;
}

/**
 * Where information_schema lists each kind of stored object: its `table`, the `prefix` of its name columns,
 * and the expressions for its SQL SECURITY and its `text`. `needs` is the privilege that the definer must
 * have for such an object to run at all.
 */
export const STORED_OBJECT_KINDS = {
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

/**
 * An SQL condition that a grant table row belongs to the account `o.definer`, whose host part is `o.at`. The
 * host is converted to the column's character set, or the server would scan all accounts for each definer.
 */
const IS_DEFINER =
  'User = LEFT(o.definer, CHAR_LENGTH(o.definer) - CHAR_LENGTH(o.at) - 1) AND Host = CONVERT(o.at USING ascii)';

export async function readStoredObjects({ server }: MemberSession): Promise<StoredObjects[]> {
  const found: StoredObjects[] = [];
  for (const [kind, { table, prefix, security, needs }] of Object.entries(STORED_OBJECT_KINDS)) {
    const rows = await server.rows(`SELECT o.*, CASE
        WHEN NOT EXISTS (SELECT 1 FROM mysql.user WHERE ${IS_DEFINER}) THEN 'account'
        WHEN NOT EXISTS (SELECT 1 FROM mysql.user WHERE ${IS_DEFINER} AND ${columnOf(needs)} = 'Y')
          AND NOT EXISTS (SELECT 1 FROM mysql.db d FORCE INDEX (User) WHERE ${IS_DEFINER} AND ${columnOf(needs)} = 'Y' AND CAST(o.db AS BINARY) LIKE d.Db) THEN 'privilege' END AS lacks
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

/**
 * True if the objects are in this database. With lower_case_table_names, the server lists it in lower case.
 */
export const isInDatabase = (database: string, objects: Pick<StoredObjects, 'database'>): boolean =>
  objects.database === database || objects.database === database.toLowerCase();

/** True if the grants include the privilege without which a definer cannot run this kind of object. */
export const mayRun = ({ kind }: StoredObjects, grants: readonly Grant[]): boolean =>
  grants.some(({ privileges }) => privileges.includes(STORED_OBJECT_KINDS[kind].needs));

const DML = ['SELECT', 'INSERT', 'UPDATE', 'DELETE', 'EXECUTE'];
const DDL = ['CREATE', 'ALTER', 'DROP', 'INDEX', 'CREATE VIEW', 'CREATE TEMPORARY TABLES'];
/**
 * The privileges that each kind of stored object is assumed to use. Definitions are not parsed to find the
 * privileges that they really use.
 */
const MAY_USE: Readonly<Record<StoredObjects['kind'], readonly string[]>> = {
  view: DML,
  trigger: DML,
  routine: [...DML, ...DDL],
  event: [...DML, ...DDL],
};

/** Returns the stored objects that may fail when their definer's grants change from `before` to `after`. */
export const objectsAtRiskFromGrantChange = (
  defined: readonly StoredObjects[],
  before: readonly Grant[],
  after: readonly Grant[],
): StoredObjects[] =>
  defined.filter((objects) => {
    const { kind, uses } = objects;
    const database = uses ?? objects.database;
    const needed = uses ? MAY_USE[kind] : [...MAY_USE[kind], STORED_OBJECT_KINDS[kind].needs];
    const applies = ({ on }: Grant) => on === '*.*' || isInDatabase(on.replace(/\..*/, ''), { database });
    const losesAny = ({ on, privileges }: Grant) => {
      const kept = after.filter((one) => one.on === on || (applies(one) && one.on.endsWith('.*')));
      return needed.some(
        (used) => privileges.includes(used) && !kept.some((one) => one.privileges.includes(used)),
      );
    };
    return objects.runsAsDefiner && before.filter(applies).some(losesAny);
  });

const MAX_NAMED = 4;

function nameOf({ kind, database, name, uses, isPresumed }: StoredObjects): string {
  const object = `the ${kind} ${database}.${name}`;
  if (!uses) return object;
  return isPresumed
    ? `${object} (which could not be searched for ${uses})`
    : `${object} (which mentions ${uses})`;
}

export function describeObjects(all: readonly StoredObjects[]): string {
  const named = all.slice(0, MAX_NAMED).map(nameOf);
  const total = all.reduce((sum, { count }) => sum + count, 0);
  return abbreviateList(named, total);
}

export const REDEFINE_ADVICE = 'drop these, or create them again as another user';

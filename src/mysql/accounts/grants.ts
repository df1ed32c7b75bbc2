/** Sets an account's privileges and its connection limit. */
import { isDeepStrictEqual } from 'node:util';
import type { Grant } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteName } from '../sql/quote.ts';

/**
 * Returns a function that escapes a database name for GRANT, which treats `_` and `%` as wildcards unless
 * partial_revokes is on.
 */
export async function schemaPattern({ server }: MemberSession): Promise<(name: string) => string> {
  const [row] = await server.rows('SELECT @@global.partial_revokes AS literal');
  return Number(row?.literal) === 1 ? (name) => name : (name) => name.replace(/[_%]/g, '\\$&');
}

export interface Grantee {
  readonly session: MemberSession;
  /** The user name as a quoted SQL string. */
  readonly name: string;
  readonly grantSchema: (name: string) => string;
}

export const unionOfGrants = (before: readonly Grant[], grants: readonly Grant[]): readonly Grant[] => [
  ...before,
  ...grants.filter((grant) => !before.some((one) => isDeepStrictEqual(one, grant))),
];

export async function setConnectionLimit(
  { session: { server }, name }: Grantee,
  connections = 0,
): Promise<void> {
  const [now] = await server.rows(
    `SELECT max_user_connections AS most FROM mysql.user WHERE User = ${name} AND Host = '%'`,
  );
  if (Number(now?.most) !== connections)
    await server.query(`ALTER USER ${name}@'%' WITH MAX_USER_CONNECTIONS ${Number(connections)}`);
}

export async function setGrants(
  account: Grantee,
  grants: readonly Grant[],
  before: readonly Grant[],
): Promise<void> {
  const { server } = account.session;
  for (const grant of before.length > 0 ? await missingGrants(account, grants) : grants)
    await server.query(`GRANT ${grantClause(grant, account)} TO ${account.name}@'%'`);
  for (const grant of noLongerIn(grants, before)) {
    await server
      .query(`REVOKE ${grantClause(grant, account)} FROM ${account.name}@'%'`)
      .catch(ignoreMissingGrant);
  }
}

/**
 * Returns the grants that the account does not fully hold yet. A needless GRANT on a table could wait for
 * DDL.
 */
async function missingGrants(
  { session, name, grantSchema }: Grantee,
  grants: readonly Grant[],
): Promise<Grant[]> {
  const select = (level: string, object: string): string =>
    `SELECT PRIVILEGE_TYPE, ${object} FROM information_schema.${level}_PRIVILEGES WHERE CAST(GRANTEE AS BINARY) = CONCAT('''', ${name}, '''@''%''')`;
  const rows = await session.server.query(
    [
      select('USER', "'*', '*'"),
      select('SCHEMA', "TABLE_SCHEMA, '*'"),
      select('TABLE', 'TABLE_SCHEMA, TABLE_NAME'),
    ].join(' UNION ALL '),
  );
  const held = new Set(rows.map(([privilege, database, table]) => `${privilege} ON ${database}.${table}`));
  return grants.filter(({ privileges, on }) =>
    privileges.some((privilege) => !held.has(`${privilege} ON ${on.endsWith('.*') ? grantSchema(on) : on}`)),
  );
}

/** Returns the grants to revoke: the privileges of `before` that `wanted` lacks on the same object. */
const noLongerIn = (wanted: readonly Grant[], before: readonly Grant[]): readonly Grant[] =>
  before.flatMap(({ privileges, on }) => {
    const kept = new Set(wanted.filter((grant) => grant.on === on).flatMap((grant) => grant.privileges));
    const rest = privileges.filter((privilege) => !kept.has(privilege));
    return rest.length > 0 ? [{ privileges: rest, on }] : [];
  });

function grantClause({ privileges, on }: Grant, { grantSchema }: Grantee): string {
  const [database = '', table = ''] = on.split('.');
  const where =
    table === '*'
      ? `${database === '*' ? '*' : quoteName(grantSchema(database))}.*`
      : `${quoteName(database)}.${quoteName(table)}`;
  return `${privileges.join(', ')} ON ${where}`;
}

/**
 * The errors of a REVOKE whose privilege is already gone: ER_NONEXISTING_GRANT, ER_NONEXISTING_TABLE_GRANT
 * and ER_NO_SUCH_TABLE.
 */
const MISSING_GRANT_ERRORS: ReadonlySet<number> = new Set([1141, 1147, 1146]);
export const ignoreMissingGrant = (error: unknown): void => {
  if (!MISSING_GRANT_ERRORS.has(serverError(error) ?? 0)) throw error;
};

/**
 * Reads from the server which accounts own each database and which privileges they have. It uses SQL, because
 * the plugin's user may lack the permission to read MysqlDatabases.
 */
import { OWNERS_SCHEMA, OWNERS_TABLE } from '../../../api/operator-account-names.ts';
import type { SqlSession } from '../../client/sql-session.ts';

/** Looks up the privileges of the server's accounts. An account is written as `user@host`. */
export interface AccountPrivileges {
  /**
   * Returns the owner accounts of a tenant's database, unlocked ones first, or undefined if the database
   * belongs to no MysqlDatabase.
   */
  tenantOwners(database: string): readonly string[] | undefined;
  /**
   * True if the account has the privilege on the database, or might have it through a role or a grant on a
   * single object.
   */
  mayHave(account: string, database: string, privilege?: Privilege): boolean;
  isAdministrator(account: string): boolean;
}

/**
 * The privileges that a definer may need, named as in the grant tables. Trigger also identifies the owners of
 * a MysqlDatabase, because its other users lack that privilege.
 */
const PRIVILEGES = ['Select', 'Execute', 'Trigger', 'Event'] as const;
export type Privilege = (typeof PRIVILEGES)[number];

const held = (names: readonly string[]): string =>
  `CONCAT_WS(',', ${names.map((name) => `IF(${name}_priv = 'Y', '${name}', NULL)`)})`;

/**
 * The queries that list all grants. Each row has the user, the host, the database ('' for all) and the
 * privileges ('?' if unknown).
 */
const GRANTS = [
  `SELECT User, Host, Db, ${held(PRIVILEGES)} FROM mysql.db JOIN (SELECT User, Host, account_locked FROM mysql.user) u
    USING (User, Host) ORDER BY account_locked, User`,
  `SELECT User, Host, '', ${held([...PRIVILEGES, 'Super', 'Create_user'])} AS held FROM mysql.user HAVING held <> ''`,
  "SELECT DISTINCT User, Host, Db, '?' FROM mysql.tables_priv",
  "SELECT DISTINCT User, Host, Db, '?' FROM mysql.procs_priv",
  "SELECT DISTINCT TO_USER, TO_HOST, '', '?' FROM mysql.role_edges",
];

/** Converts a grant's database pattern to a regular expression. `_` and `%` are wildcards unless escaped. */
const asRegExp = (pattern: string): string =>
  pattern.replace(/\\?./gs, (part) =>
    part === '%' ? '.*' : part === '_' ? '.' : part.slice(-1).replace(/\W/, '\\$&'),
  );

export async function readAccountPrivileges(session: Pick<SqlSession, 'rows'>): Promise<AccountPrivileges> {
  const [[ignoresCase, isLiteral, hasTenants] = []] = await session.rows(
    `SELECT @@lower_case_table_names > 0, 0 /*!80016 OR @@partial_revokes */, COUNT(*) FROM information_schema.TABLES
      WHERE TABLE_SCHEMA = '${OWNERS_SCHEMA}' AND TABLE_NAME = '${OWNERS_TABLE}'`,
  );
  const owned = `SELECT kind, name, namespace FROM ${OWNERS_SCHEMA}.${OWNERS_TABLE} WHERE namespace <> ''`;
  const owners = hasTenants === '1' ? await session.rows(owned) : [];
  const namespaces = new Map(owners.map(([kind, name = '', its]) => [`${kind} ${name.toLowerCase()}`, its]));
  const rows = await Promise.all(GRANTS.map((query) => session.rows(query)));
  const grants = rows.flat().map(([user, host, on = '', privileges = '']) => ({
    account: `${user}@${host}`,
    namespace: host === '%' ? namespaces.get(`user ${user}`) : undefined,
    on: new RegExp(
      `^${asRegExp((isLiteral === '1' ? on.replace(/[\\_%]/g, '\\$&') : on) || '%')}$`,
      ignoresCase === '1' ? 'si' : 's',
    ),
    privileges,
  }));
  const grantsOf = (account: string) => grants.filter((grant) => grant.account === account);
  return {
    tenantOwners(database) {
      const tenantNamespace = namespaces.get(`database ${database.toLowerCase()}`);
      if (!tenantNamespace) return undefined;
      return grants
        .filter(
          ({ namespace, on, privileges }) =>
            namespace === tenantNamespace && on.test(database) && privileges.includes('Trigger'),
        )
        .map(({ account }) => account);
    },
    mayHave: (account, database, privilege) =>
      grantsOf(account).some(
        ({ on, privileges }) =>
          on.test(database) && (!privilege || privileges === '?' || privileges.includes(privilege)),
      ),
    isAdministrator: (account) =>
      grantsOf(account).some(({ privileges }) => /Super|Create_user/.test(privileges)),
  };
}

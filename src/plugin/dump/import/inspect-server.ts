/** Reads the accounts, objects and limits of the server into which a dump is to be imported. */

import type { SqlSession } from '../../client/sql-session.ts';
import { MAX_STATEMENT_BYTES } from '../parse/split-statements.ts';
import type { DryRunServer } from './dry-run.ts';
import type { PlanningServer } from './plan-splits.ts';
import { type AccountPrivileges, readAccountPrivileges } from './read-database-owners-and-privileges.ts';
import { readForeignKeys } from './read-foreign-keys.ts';
import type { Constraint } from './rewrite-mariadb-and-myisam-constraints.ts';

export interface ImportTarget extends DryRunServer, PlanningServer {
  /** The accounts that exist on the server, each as `user@host`. */
  readonly accounts: readonly string[];
  readonly rights: AccountPrivileges;
  readonly constraints: readonly Constraint[];
  /**
   * True if the dump's tables need primary keys: the server is in a group, and generates no invisible ones.
   */
  readonly needsKeys: boolean;
}

/**
 * A subquery for the group's transaction size limit. It avoids the `@@` syntax, because a server without the
 * Group Replication plugin lacks the variable.
 */
const TRANSACTION_LIMIT =
  "(SELECT VARIABLE_VALUE FROM performance_schema.global_variables WHERE VARIABLE_NAME = 'group_replication_transaction_size_limit')";
const IS_IN_GROUP =
  "EXISTS (SELECT 1 FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE')";

export async function describeTarget(session: SqlSession): Promise<ImportTarget> {
  const from = (view: string, fields: string) =>
    session.rows(`SELECT ${fields} FROM information_schema.${view}`);
  const [
    accounts,
    schemas,
    tables,
    functions,
    constraints,
    keywords,
    plugins,
    tablespaces,
    keyring,
    triggers,
    procedures,
    [[autocommit, lowersNames, compressesLog] = []],
    [[longest, collation = '', transactionLimit, needsKeys] = []],
  ] = await Promise.all([
    session.rows('SELECT User, Host FROM mysql.user'),
    from('SCHEMATA', 'SCHEMA_NAME, DEFAULT_COLLATION_NAME'),
    from('TABLES', 'TABLE_SCHEMA, TABLE_NAME'),
    from("ROUTINES WHERE ROUTINE_TYPE = 'FUNCTION'", 'ROUTINE_SCHEMA, ROUTINE_NAME'),
    from(
      "TABLE_CONSTRAINTS WHERE CONSTRAINT_TYPE IN ('CHECK', 'FOREIGN KEY')",
      'TABLE_SCHEMA, TABLE_NAME, CONSTRAINT_NAME, CONSTRAINT_TYPE',
    ),
    from('KEYWORDS', 'LOWER(WORD)'),
    from("PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE'", 'LOWER(PLUGIN_NAME)'),
    from("INNODB_TABLESPACES_BRIEF WHERE SPACE_TYPE = 'General'", 'NAME'),
    session.rows('SELECT 1 /*!80024 FROM performance_schema.keyring_component_status */'),
    from('TRIGGERS', 'DISTINCT EVENT_OBJECT_SCHEMA, EVENT_OBJECT_TABLE'),
    from("ROUTINES WHERE ROUTINE_TYPE = 'PROCEDURE'", 'ROUTINE_NAME, ROUTINE_DEFINITION'),
    session.rows(
      'SELECT @@GLOBAL.autocommit, @@lower_case_table_names /*!80020 , @@GLOBAL.binlog_transaction_compression */',
    ),
    session.rows(`SELECT @@max_allowed_packet, @@collation_server,
        IF(${IS_IN_GROUP}, ${TRANSACTION_LIMIT}, 0), ${IS_IN_GROUP} AND NOT
        EXISTS (SELECT 1 FROM performance_schema.session_variables WHERE VARIABLE_NAME = 'sql_generate_invisible_primary_key' AND VARIABLE_VALUE = 'ON')`),
  ]);
  const tableNames = tables.map((row) => row.join('.'));
  return {
    accounts: accounts.map((row) => row.join('@')),
    rights: await readAccountPrivileges(session),
    collations: [['', collation], ...schemas.map(([name = '', its = '']) => [name, its] as const)],
    tables: tableNames,
    foreignKeys: await readForeignKeys(session, tableNames),
    ignoresCase: lowersNames === '1',
    functions: functions.map((row) => row.join('.')),
    constraints: constraints.map(([database = '', table = '', name = '', type = '']) => ({
      database,
      table,
      name,
      type,
    })),
    keywords: new Set(keywords.flat()),
    plugins: plugins.flat(),
    tablespaces: tablespaces.flat(),
    hasKeyring: keyring.length > 0 || plugins.flat().some((name) => name.startsWith('keyring_')),
    tablesWithTriggers: triggers.map((row) => row.join('.')),
    procedures,
    autocommit: autocommit === '1',
    compressesLog: compressesLog === '1',
    longest: Math.min(Number(longest), MAX_STATEMENT_BYTES),
    transactionLimitBytes: Number(transactionLimit) || Infinity,
    needsKeys: needsKeys === '1',
  };
}

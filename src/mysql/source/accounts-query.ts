/**
 * Reads the accounts of a server from the grant tables, with SELECT alone. The server sends one short row for
 * each account, however many grants it has, and no password hash.
 */
import { IS_EXPIRED } from '../accounts/grant-table-expressions.ts';
import { fromHex } from '../agent-protocol/hex.ts';
import { PASSWORD_PLUGINS, USER_ACCOUNTS, USER_ROUTINES } from './cloud-provider-accounts-and-schemas.ts';

const SCHEMA_PRIVILEGES =
  'Select Insert Update Delete Create Drop Grant References Index Alter Create_tmp_table Lock_tables Create_view Show_view Create_routine Alter_routine Execute Event Trigger';
const SERVER_PRIVILEGES =
  'Reload Shutdown Process File Show_db Super Repl_slave Repl_client Create_user Create_tablespace Create_role Drop_role';
/** Returns the grant table columns for a space-separated list of privileges. Each column holds Y or N. */
const privilegeColumns = (privileges: string): string =>
  privileges
    .split(' ')
    .map((name) => `${name}_priv`)
    .join(', ');

const attribute = (path: string): string => `User_attributes->>'$.${path}'`;

/** The account properties that affect a login, each as a list of SQL expressions on mysql.user. */
const LOGIN = {
  password: ['plugin', "IFNULL(authentication_string, '')", attribute('multi_factor_authentication')],
  secondPassword: [attribute('additional_password')],
  expiry: [`IFNULL(${IS_EXPIRED}, 0)`, 'password_lifetime'],
  tls: ['ssl_type', 'ssl_cipher', 'x509_issuer', 'x509_subject'],
  limits: [
    'max_questions',
    'max_updates',
    'max_connections',
    'max_user_connections',
    'Password_reuse_history',
    'Password_reuse_time',
    'Password_require_current',
    `IFNULL(${attribute('Password_locking.failed_login_attempts')}, '0')`,
    `IFNULL(${attribute('Password_locking.password_lock_time_days')}, '0')`,
  ],
};

const joined = (values: readonly string[]): string =>
  `CONCAT_WS(' ', ${values.map((value) => `IFNULL(HEX(CONCAT(${value})), '-')`).join(', ')})`;

const RIGHTS = ['grants', 'revokes', 'roles', 'defaultRoles'] as const;
type Rights = (typeof RIGHTS)[number];

/**
 * Returns a SELECT that gives the account and a checksum for each row of a grant table. Rows are hashed with
 * SHA-256 first, because with CRC32 alone, changes in two rows could cancel out in the sum.
 */
const rowsOf = (rights: Rights, values: readonly string[], from: string, account = 'user, host'): string =>
  `SELECT ${account}, '${rights}' AS rights, CRC32(SHA2(${joined(values)}, 256)) AS checksum FROM ${from}`;

/**
 * Returns an SQL condition that is true if the role is one of the user accounts that a follower copies from
 * its source. Grants of other roles, such as a cloud provider's, are not compared, because they cannot exist
 * on the follower.
 */
const isCopied = (role: string): string => `(${role}) IN (SELECT user, host FROM accounts)`;

const RIGHTS_ROWS = [
  rowsOf('grants', [privilegeColumns(`${SCHEMA_PRIVILEGES} ${SERVER_PRIVILEGES}`)], 'mysql.user'),
  rowsOf('grants', ['Db', privilegeColumns(SCHEMA_PRIVILEGES)], 'mysql.db'),
  rowsOf('grants', ['Db', 'Table_name', 'Table_priv'], "mysql.tables_priv WHERE Table_priv <> ''"),
  rowsOf(
    'grants',
    ['Db', 'Table_name', 'LOWER(Column_name)', 'Column_priv'],
    "mysql.columns_priv WHERE Column_priv <> ''",
  ),
  rowsOf(
    'grants',
    ['Db', 'LOWER(Routine_name)', 'Routine_type', 'Proc_priv'],
    `mysql.procs_priv WHERE ${USER_ROUTINES}`,
  ),
  rowsOf('grants', ['Proxied_user', 'Proxied_host', 'With_grant'], 'mysql.proxies_priv'),
  // Expand partial revokes to one row each, because the server stores them in no fixed order.
  rowsOf(
    'revokes',
    ['revoked.db', 'revoked.privilege'],
    "mysql.user, JSON_TABLE(User_attributes, '$.Restrictions[*]' COLUMNS (db VARCHAR(64) CHARSET utf8mb4 PATH '$.Database'," +
      " NESTED PATH '$.Privileges[*]' COLUMNS (privilege VARCHAR(64) CHARSET utf8mb4 PATH '$'))) AS revoked",
  ),
  rowsOf(
    'roles',
    ['FROM_USER', 'FROM_HOST', 'WITH_ADMIN_OPTION'],
    `mysql.role_edges WHERE ${isCopied('FROM_USER, FROM_HOST')}`,
    'TO_USER, TO_HOST',
  ),
  rowsOf(
    'defaultRoles',
    ['DEFAULT_ROLE_USER', 'DEFAULT_ROLE_HOST'],
    `mysql.default_roles WHERE ${isCopied('DEFAULT_ROLE_USER, DEFAULT_ROLE_HOST')}`,
  ),
];

export type LoginAspect = keyof typeof LOGIN;
export type Aspect = LoginAspect | Rights;
export const LOGIN_ASPECTS = Object.keys(LOGIN) as LoginAspect[];
export const ASPECTS: readonly Aspect[] = [...LOGIN_ASPECTS, ...RIGHTS];

const short = (number: string): string => `IFNULL(CONV(MOD(${number}, 2147483647), 10, 36), '')`;

const FLAGS = [
  "account_locked = 'Y'",
  "plugin <> 'mysql_no_login' AND CONVERT(plugin USING utf8mb4) COLLATE utf8mb4_bin IN" +
    " (SELECT CONVERT(PLUGIN_NAME USING utf8mb4) COLLATE utf8mb4_bin FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE')",
  `plugin IN (${PASSWORD_PLUGINS}) AND (plugin <> 'mysql_native_password' OR IFNULL(authentication_string, '') <> '')`,
];

/**
 * The query whose rows `parseAccounts` parses. It has one column, `line`, and a caller may append a UNION.
 *
 * An account's line is `flags|checksums|privileges|host|user`. `privileges` lists its dynamic privileges by
 * number, negated if held with the grant option. One more line is a JSON array that maps the numbers to
 * names.
 */
export const ACCOUNTS_QUERY =
  `WITH accounts AS (SELECT user, host, CONCAT(${FLAGS.map((flag) => `IF(${flag}, 1, 0)`).join(', ')}) AS flags,` +
  ` CONCAT_WS(',', ${Object.values(LOGIN).map((values) => short(`CRC32(${joined(values)})`))}) AS login FROM mysql.user WHERE ${USER_ACCOUNTS}),` +
  ` sums AS (SELECT user, host, CONCAT_WS(',', ${RIGHTS.map((rights) => short(`SUM(IF(rights = '${rights}', checksum, NULL))`))}) AS rights` +
  ` FROM (${RIGHTS_ROWS.join(' UNION ALL ')}) AS one GROUP BY user, host),` +
  ' known AS (SELECT PRIV, ROW_NUMBER() OVER (ORDER BY PRIV) AS number FROM mysql.global_grants GROUP BY PRIV),' +
  " held AS (SELECT user, host, JSON_ARRAYAGG(CAST(number AS SIGNED) * IF(WITH_GRANT_OPTION = 'Y', -1, 1)) AS numbers" +
  ' FROM mysql.global_grants JOIN known USING (PRIV) GROUP BY user, host)' +
  " SELECT CONCAT_WS('|', flags, CONCAT(login, ',', rights), IFNULL(numbers, '[]'), HEX(host), CONVERT(user USING utf8mb4)) AS line" +
  ' FROM accounts JOIN sums USING (user, host) LEFT JOIN held USING (user, host)' +
  ' UNION ALL SELECT IFNULL(JSON_ARRAYAGG(JSON_ARRAY(number, PRIV)), JSON_ARRAY()) FROM known';

export interface Account {
  readonly user: string;
  readonly host: string;
  readonly isLocked: boolean;
  /** True if the account's authentication plugin is loaded, and is not mysql_no_login. */
  readonly hasPlugin: boolean;
  /** True if a logical (SQL) copy can recreate the account with its password hash. */
  readonly isPortable: boolean;
  /** One checksum for each of ASPECTS, in that order and separated by commas. */
  readonly checksums: string;
  /**
   * The account's dynamic privileges as keys of `Accounts.privileges`, negated if held with the grant option.
   */
  readonly privileges: readonly number[];
}

export interface Accounts {
  /** The accounts, keyed by `user@host`. */
  readonly all: ReadonlyMap<string, Account>;
  /**
   * The names of the dynamic privileges that any account holds, by number. These are all that the server
   * knows, because root holds every one.
   */
  readonly privileges: ReadonlyMap<number, string>;
  /** The `user@host` keys of the accounts that belong to tenants. */
  readonly tenants?: ReadonlySet<string>;
}

const ACCOUNT_LINE = /^([01])([01])([01])\|([0-9A-Z,]+)\|(\[[-\d, ]*\])\|([0-9A-F]*)\|(.*)$/s;
const NONE: readonly number[] = [];

function parseAccount(line: string): Account {
  const [, locked, plugin, portable, checksums, numbers = '', host = '', user = ''] =
    ACCOUNT_LINE.exec(line) ?? [];
  if (!checksums) throw new SyntaxError('not an account');
  return {
    user,
    host: fromHex(host),
    isLocked: locked === '1',
    hasPlugin: plugin === '1',
    isPortable: portable === '1',
    checksums,
    privileges: numbers === '[]' ? NONE : JSON.parse(numbers),
  };
}

function parsePrivileges(line: string | undefined): Accounts['privileges'] {
  const pairs: unknown = JSON.parse(line ?? '');
  if (!Array.isArray(pairs) || !pairs.every(Array.isArray)) throw new SyntaxError('not a list of privileges');
  return new Map(pairs.map(([number, name]) => [Number(number), String(name)]));
}

/** Parses the rows of ACCOUNTS_QUERY. Throws SyntaxError if one is malformed. */
export function parseAccounts(lines: readonly string[]): Accounts {
  const all = new Map<string, Account>();
  for (const line of lines) {
    if (line.startsWith('[')) continue;
    const account = parseAccount(line);
    all.set(`${account.user}@${account.host}`, account);
  }
  return { all, privileges: parsePrivileges(lines.find((line) => line.startsWith('['))) };
}

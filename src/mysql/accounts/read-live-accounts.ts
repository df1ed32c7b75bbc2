/** Reads what decides whether accounts can log in, and which privileges they have, from the grant tables. */
import { noRowsOnServerError } from '../sql/classify-errors.ts';
import { jsonIn, type Row, type Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import type { Spelling } from './diff-grants.ts';
import { ALL_ON_TABLE, type PrivilegesByLevel, partsOf } from './privileges.ts';

/** The state of an account `user@%`. */
export interface AccountState {
  readonly isLocked: boolean;
  /** The account's connection limit, or 0 if it has none. */
  readonly limit: number;
  readonly plugin: string;
  readonly isPluginLoaded: boolean;
  /** The stored hashes of the password and of any retained earlier one, in hexadecimal. */
  readonly hashes: readonly [primary: string, retained?: string];
  /** When the password expires, in RFC 3339, if it has a lifetime. */
  readonly expiresAt?: string | undefined;
  readonly expiry?: 'expired' | 'soon' | undefined;
  /** True if a login needs a client certificate. */
  readonly needsCertificate: boolean;
  /** True if a login needs a second factor. */
  readonly needsSecondFactor: boolean;
  /** The accounts with a narrower host, as `'user'@'host'`. MySQL prefers them for clients from that host. */
  readonly shadows: readonly string[];
  readonly privileges: PrivilegesByLevel;
  /** The global privileges that were revoked for single databases, which partial_revokes allows. */
  readonly restrictions: readonly { readonly Database: string; readonly Privileges: readonly string[] }[];
  /** The JSON text of the operator's record in the account's attribute. The user can forge it. */
  readonly given?: string | undefined;
}

export interface LiveAccounts {
  readonly spelling: Spelling;
  readonly accounts: ReadonlyMap<string, AccountState>;
}

/** How many days before a password expires the status warns about it. */
export const EXPIRY_WARNING_DAYS = 14;

/** An SQL expression for the time at which the password of a row of mysql.user expires, or NULL. */
export const EXPIRES_AT =
  'password_last_changed + INTERVAL NULLIF(IFNULL(password_lifetime, @@global.default_password_lifetime), 0) DAY';
/** An SQL expression for `AccountState.expiry`. */
export const EXPIRY = `CASE WHEN password_expired = 'Y' OR ${EXPIRES_AT} < NOW() THEN 'expired' WHEN ${EXPIRES_AT} < NOW() + INTERVAL ${EXPIRY_WARNING_DAYS} DAY THEN 'soon' END`;

const ON_DATABASE = [
  ...ALL_ON_TABLE,
  'ALTER ROUTINE',
  'CREATE ROUTINE',
  'CREATE TEMPORARY TABLES',
  'EVENT',
  'EXECUTE',
  'GRANT OPTION',
  'LOCK TABLES',
];
const ON_SERVER = [
  ...ON_DATABASE,
  'CREATE ROLE',
  'CREATE TABLESPACE',
  'CREATE USER',
  'DROP ROLE',
  'FILE',
  'PROCESS',
  'RELOAD',
  'REPLICATION CLIENT',
  'REPLICATION SLAVE',
  'SHOW DATABASES',
  'SHUTDOWN',
  'SUPER',
];
/** The privileges whose column in the grant tables is not named after them. */
const COLUMN_NAMES: Readonly<Record<string, string>> = {
  'CREATE TEMPORARY TABLES': 'Create_tmp_table',
  'GRANT OPTION': 'Grant',
  'REPLICATION CLIENT': 'Repl_client',
  'REPLICATION SLAVE': 'Repl_slave',
  'SHOW DATABASES': 'Show_db',
};

/** Returns an SQL expression with a Y or an N for each of the privileges. */
const flagsOf = (privileges: readonly string[]): string =>
  `CONCAT(${privileges.map((one) => `${COLUMN_NAMES[one] ?? one.replaceAll(' ', '_')}_priv`)})`;
export const SERVER_FLAGS: string = flagsOf(ON_SERVER);
export const DATABASE_FLAGS: string = flagsOf(ON_DATABASE);

/**
 * An SQL condition that an account with a narrower host can match a client on the network. Without name
 * resolution, `localhost` matches only the server's socket.
 */
const IS_NARROWER = "Host NOT IN ('%', '') AND NOT (Host = 'localhost' AND @@global.skip_name_resolve)";

/** The number of users from which a scan of a grant table is cheaper than a lookup of each in its index. */
const SCAN_FROM_USERS = 20;

/** Returns an SQL condition for the rows of these users, and of anonymous accounts, which shadow them. */
export const isAmong = (users: readonly string[]): string =>
  `${users.length < SCAN_FROM_USERS ? 'User' : 'CAST(User AS BINARY)'} IN (${['', ...users].map(quoteText)})`;

const queriesFor = (isSelected: string): string[] => [
  'SELECT @@global.partial_revokes AS literal, @@lower_case_table_names > 0 AS folds',
  `SELECT User AS user, account_locked AS locked, max_user_connections AS most, plugin, HEX(authentication_string) AS hash,
    DATE_FORMAT(${EXPIRES_AT}, '%Y-%m-%dT%TZ') AS expires, ${EXPIRY} AS expiry, ssl_type AS tls, ${SERVER_FLAGS} AS flags, User_attributes AS attributes
    FROM mysql.user WHERE Host = '%' AND ${isSelected}`,
  `SELECT User AS user, Host AS host FROM mysql.user WHERE ${isSelected} AND ${IS_NARROWER} ORDER BY User, Host`,
  `SELECT User AS user, CONCAT(Db, '.*') AS level, ${DATABASE_FLAGS} AS flags FROM mysql.db WHERE Host = '%' AND ${isSelected}`,
  `SELECT User AS user, CONCAT(Db, '.', Table_name) AS level, UPPER(Table_priv) AS names FROM mysql.tables_priv WHERE Host = '%' AND ${isSelected}`,
  `SELECT USER AS user, '*.*' AS level, PRIV AS names FROM mysql.global_grants WHERE HOST = '%' AND ${isSelected}`,
];

/** The authentication plugin that every server has. */
export const DEFAULT_PLUGIN = 'caching_sha2_password';

/**
 * Returns the loaded authentication plugins, or none if they are unknown. The query needs a temporary table
 * on disk, so it fails on a full volume, and is sent only if an account has another plugin than the default.
 */
export async function readPlugins(server: Sql): Promise<string[]> {
  const query =
    "SELECT PLUGIN_NAME AS name FROM information_schema.PLUGINS WHERE PLUGIN_TYPE = 'AUTHENTICATION' AND PLUGIN_STATUS = 'ACTIVE'";
  return (await server.rows(query).catch(noRowsOnServerError)).map(({ name }) => String(name));
}

interface Attributes {
  readonly additional_password?: string;
  readonly multi_factor_authentication?: unknown;
  readonly Restrictions?: AccountState['restrictions'];
  readonly metadata?: { readonly given?: unknown };
}

/** Reads the accounts `user@%` of these users. A user without an account is missing from the result. */
export async function readLiveAccounts(server: Sql, users: readonly string[]): Promise<LiveAccounts> {
  const [[settings] = [], found = [], narrower = [], ...grants] = await Promise.all(
    queriesFor(isAmong(users)).map((query) => server.rows(query)),
  );
  const plugins = found.some(({ plugin }) => plugin !== DEFAULT_PLUGIN) ? await readPlugins(server) : [];
  const shadows = Map.groupBy(narrower, ({ user }) => user);
  const grantsByUser = Map.groupBy(grants.flat(), ({ user }) => user);
  const stateOf = (row: Row): AccountState => {
    const attributes = jsonIn<Attributes>(row.attributes) ?? {};
    const hash = row.hash ?? '';
    const retained = attributes.additional_password;
    return {
      isLocked: row.locked === 'Y',
      limit: Number(row.most),
      plugin: String(row.plugin),
      isPluginLoaded: plugins.length === 0 || plugins.includes(String(row.plugin)),
      hashes: retained ? [hash, Buffer.from(retained).toString('hex')] : [hash],
      expiresAt: row.expires ?? undefined,
      expiry: (row.expiry ?? undefined) as AccountState['expiry'],
      needsCertificate: row.tls === 'X509' || row.tls === 'SPECIFIED',
      needsSecondFactor: attributes.multi_factor_authentication !== undefined,
      shadows: [...(shadows.get(row.user) ?? []), ...(shadows.get('') ?? [])].map(
        ({ user, host }) => `${quoteText(user ?? '')}@${quoteText(host ?? '')}`,
      ),
      privileges: privilegesIn([
        { level: '*.*', flags: row.flags ?? '' },
        ...(grantsByUser.get(row.user) ?? []),
      ]),
      restrictions: attributes.Restrictions ?? [],
      given: JSON.stringify(attributes.metadata?.given),
    };
  };
  return {
    spelling: { isLiteral: settings?.literal === '1', foldsCase: settings?.folds === '1' },
    accounts: new Map(found.map((row) => [String(row.user), stateOf(row)])),
  };
}

function privilegesIn(rows: readonly Row[]): PrivilegesByLevel {
  const byLevel = new Map<string, Set<string>>();
  for (const { level, flags, names } of rows) {
    // The flags of mysql.user begin with those of mysql.db, so one list names both.
    const privileges = flags
      ? ON_SERVER.filter((_, position) => flags[position] === 'Y')
      : (names?.split(',') ?? []).map((name) => (name === 'GRANT' ? 'GRANT OPTION' : name));
    byLevel.set(String(level), new Set([...(byLevel.get(String(level)) ?? []), ...privileges]));
  }
  return byLevel;
}

/** Returns those of the levels, such as `app.orders`, whose table or view does not exist. */
export async function readMissingTables(server: Sql, levels: readonly string[]): Promise<Set<string>> {
  if (levels.length === 0) return new Set();
  const tuples = levels.map((level) => `(${partsOf(level).map(quoteText)})`);
  const rows = await server.rows(
    `SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS level, @@lower_case_table_names > 0 AS folds
      FROM information_schema.TABLES WHERE (TABLE_SCHEMA, TABLE_NAME) IN (${tuples})`,
  );
  const folded = (level: string): string => (rows[0]?.folds === '1' ? level.toLowerCase() : level);
  const present = new Set(rows.map(({ level }) => folded(String(level))));
  return new Set(levels.filter((level) => !present.has(folded(level))));
}

/** Reads what decides whether accounts can log in, and which privileges they have, from the grant tables. */
import { noRowsOnServerError } from '../sql/classify-errors.ts';
import { jsonIn, type Row, type Sql } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { canMatchAnAddress, matchesAddress } from './account-hosts.ts';
import type { Grantee } from './effective-privileges.ts';
import {
  DATABASE_FLAGS,
  EXPIRES_AT,
  EXPIRY,
  HAS_NARROWER_HOST,
  isAmong,
  privilegesInFlags,
  SERVER_FLAGS,
  WARNS_AT,
} from './grant-table-expressions.ts';
import type { Spelling } from './level-spelling.ts';
import { type PrivilegesByLevel, partsOf } from './privileges.ts';

/** The state of an account `user@%`. */
export interface AccountState extends Grantee {
  readonly isLocked: boolean;
  /** The account's connection limit, or 0 if it has none. */
  readonly limit: number;
  readonly plugin: string;
  readonly isPluginLoaded: boolean;
  /** The stored hashes of the password and of any retained earlier one, in hexadecimal. */
  readonly hashes: readonly [primary: string, retained?: string];
  /** When the password expires, in RFC 3339, if it has a lifetime. */
  readonly expiresAt?: string | undefined;
  /** When the status begins to warn that the password expires, in RFC 3339, if it has a lifetime. */
  readonly warnsAt?: string | undefined;
  /** 'soon' if `warnsAt` has passed and the password has not expired yet. */
  readonly expiry?: 'expired' | 'soon' | undefined;
  /** True if a login needs a client certificate. */
  readonly needsCertificate: boolean;
  /** True if a login needs a second factor. */
  readonly needsSecondFactor: boolean;
  /**
   * The accounts, as `'user'@'host'`, that MySQL prefers to this one for a login from the operator's address.
   * The addresses of the applications are unknown, so the operator's own pod stands in for them.
   */
  readonly shadows: readonly string[];
  /** The accounts that MySQL prefers to this one only for logins from other addresses. */
  readonly otherHosts: readonly string[];
  /** The `GivenRecord` in the account's attribute, as JSON. It is untrusted, because the user can set it. */
  readonly given?: string | undefined;
}

export interface LiveAccounts {
  readonly spelling: Spelling;
  readonly accounts: ReadonlyMap<string, AccountState>;
}

/** Returns the queries for the privileges on databases and tables, and for the dynamic privileges. */
export const grantQueriesFor = (isSelected: string): string[] => [
  `SELECT User AS user, Host AS host, CONCAT(Db, '.*') AS level, ${DATABASE_FLAGS} AS flags FROM mysql.db WHERE ${isSelected}`,
  `SELECT User AS user, Host AS host, CONCAT(Db, '.', Table_name) AS level, UPPER(Table_priv) AS names FROM mysql.tables_priv WHERE ${isSelected}`,
  `SELECT USER AS user, HOST AS host, '*.*' AS level, PRIV AS names FROM mysql.global_grants WHERE ${isSelected}`,
];

const inRfc3339 = (time: string): string => `DATE_FORMAT(${time}, '%Y-%m-%dT%TZ')`;

const queriesFor = (isSelected: string): string[] => [
  "SELECT @@global.partial_revokes AS literal, @@lower_case_table_names > 0 AS folds, SUBSTRING_INDEX(USER(), '@', -1) AS address",
  `SELECT User AS user, account_locked AS locked, max_user_connections AS most, plugin, HEX(authentication_string) AS hash,
    ${inRfc3339(EXPIRES_AT)} AS expires, ${inRfc3339(WARNS_AT)} AS warns, ${EXPIRY} AS expiry, ssl_type AS tls, ${SERVER_FLAGS} AS flags, User_attributes AS attributes
    FROM mysql.user WHERE Host = '%' AND ${isSelected}`,
  `SELECT User AS user, Host AS host FROM mysql.user WHERE ${isSelected} AND ${HAS_NARROWER_HOST} ORDER BY User, Host`,
  ...grantQueriesFor(`Host = '%' AND ${isSelected}`),
];

/** The authentication plugin that every server has. */
export const DEFAULT_PLUGIN = 'caching_sha2_password';

/**
 * Returns the loaded authentication plugins, or none if they are unknown. The query needs a temporary table
 * on disk, and fails on a full volume. So callers send it only if an account uses a non-default plugin.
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
  const narrowerByUser = Map.groupBy(
    narrower.filter(({ host }) => canMatchAnAddress(String(host))),
    ({ user }) => user,
  );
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
      warnsAt: row.warns ?? undefined,
      expiry: (row.expiry ?? undefined) as AccountState['expiry'],
      needsCertificate: row.tls === 'X509' || row.tls === 'SPECIFIED',
      needsSecondFactor: attributes.multi_factor_authentication !== undefined,
      ...divideByAddress(
        [row.user, ''].flatMap((user) => narrowerByUser.get(user) ?? []),
        settings?.address ?? '',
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

/** Divides accounts with a narrower host than `%` by whether they match the operator's address. */
function divideByAddress(
  accounts: readonly Row[],
  address: string,
): Pick<AccountState, 'shadows' | 'otherHosts'> {
  const nameOf = ({ user, host }: Row): string => `${quoteText(user ?? '')}@${quoteText(host ?? '')}`;
  const isMatch = ({ host }: Row): boolean => matchesAddress(String(host), address);
  return {
    shadows: accounts.filter(isMatch).map(nameOf),
    otherHosts: accounts.filter((account) => !isMatch(account)).map(nameOf),
  };
}

/** Collects the privileges of one account from rows that have a `level`, and either `flags` or `names`. */
export function privilegesIn(rows: readonly Row[]): PrivilegesByLevel {
  const byLevel = new Map<string, Set<string>>();
  for (const { level, flags, names } of rows) {
    const privileges = flags
      ? privilegesInFlags(flags)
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

/**
 * Compares the accounts and grants of a group's members, using one digest for each account. Replicated
 * statements carry the password hash, so equal accounts also have equal salts. A follower and its source are
 * compared by src/mysql/source/compare-accounts.ts instead.
 */

import { METRICS_USER, OPERATOR_USER, REPLICATION_USER } from '../../api/operator-account-names.ts';
import { readTenantAccountNames } from '../source/lock-copied-tenant-accounts.ts';
import { LOCAL_HOSTS } from '../sql/local-account.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import { CATCH_UP_SECONDS, catchUp, type Servers, settleAllOrThrow } from './compare-range.ts';

export interface AccountOutcome {
  /** The account name, as `user@host`. */
  readonly account: string;
  /** The name of the replica on which the account differs from the server that it replicates from. */
  readonly server: string;
  /** `unknown` means that the account kept changing during the comparison. */
  readonly result: 'different' | 'unknown';
}

/**
 * The accounts that are not compared, because each member sets them locally: in scripts/lib/accounts.sh, or
 * during a MySQL upgrade.
 */
const OWN_ACCOUNTS = [
  ...[OPERATOR_USER, REPLICATION_USER, 'root'].map((user) => `${user}@%`),
  ...['root', 'mysql.sys', 'mysql.session', 'mysql.infoschema'].map((user) => `${user}@localhost`),
  `${METRICS_USER}@127.0.0.1`,
  ...LOCAL_HOSTS.map((host) => `mysql@${host}`),
];

const accountIn = (table: string): string =>
  `CAST(CONCAT(${table === 'role_edges' ? "TO_USER, '@', TO_HOST" : "User, '@', Host"}) AS BINARY)`;

/** The grant tables to compare, each with the SQL condition that selects the rows to include. */
const TABLES: Readonly<Record<string, string>> = {
  user: 'TRUE',
  db: 'TRUE',
  tables_priv: 'TRUE',
  columns_priv: 'TRUE',
  proxies_priv: 'TRUE',
  role_edges: 'TRUE',
  default_roles: 'TRUE',
  // Skip the grants of automatic_sp_privileges. They go to a routine's creator on the primary, but to its
  // definer on the secondaries.
  procs_priv: `Proc_priv <> 'Execute,Alter Routine' AND ${accountIn('procs_priv')} NOT IN (SELECT CAST(DEFINER AS BINARY) FROM information_schema.ROUTINES)`,
  // Skip accounts with SUPER, because GRANT ALL expands to the dynamic privileges that each server knows at
  // the time.
  global_grants: "(User, Host) NOT IN (SELECT User, Host FROM mysql.user WHERE Super_priv = 'Y')",
};

/** Lists the columns of the grant tables to compare, leaving out timestamps and the grantor. */
const COLUMNS = `SELECT CONCAT(TABLE_NAME, '.', COLUMN_NAME) FROM information_schema.COLUMNS
  WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME IN (${Object.keys(TABLES).map(quoteText)})
  AND DATA_TYPE <> 'timestamp' AND COLUMN_NAME <> 'Grantor'`;

/**
 * An SQL expression for comparing `User_attributes`. Partial revokes are stored in no fixed order, so only
 * their length is compared.
 */
const ATTRIBUTES = "CONCAT(JSON_REMOVE(User_attributes, '$.Restrictions'), LENGTH(User_attributes))";

async function digestQuery(sessions: readonly Queryable[]): Promise<string> {
  const queryAll = (sql: string) =>
    settleAllOrThrow(sessions.map(async (db) => (await db.query(sql, QUERY_TIMEOUT_MS)).map(String)));
  const [own = [], ...theirs] = await queryAll(COLUMNS);
  const common = own.filter((column) => theirs.every((their) => their.includes(column)));
  // Dynamic privileges are not compared between different MySQL versions, because an upgrade grants new ones
  // without writing to the binary log.
  const isMixed = new Set((await queryAll('SELECT @@version')).flat()).size > 1;
  const selects = Object.entries(TABLES).flatMap(([table, condition]) => {
    const values = common
      .filter((column) => column.startsWith(`${table}.`))
      .map((column) => column.slice(table.length + 1))
      .map((name) => `IFNULL(HEX(${name === 'User_attributes' ? ATTRIBUTES : quoteName(name)}), 'N')`);
    if (values.length === 0 || (isMixed && table === 'global_grants')) return [];
    return `SELECT ${accountIn(table)} AS who, SHA2(CONCAT_WS(',', '${table}', ${values}), 256) AS digest FROM mysql.${table} WHERE ${condition}`;
  });
  return `SELECT CONVERT(who USING utf8mb4), SUM(CAST(CONV(LEFT(digest, 15), 16, 10) AS UNSIGNED))
    FROM (${selects.join(' UNION ALL ')}) AS grants WHERE who NOT IN (${OWN_ACCOUNTS.map(quoteText)}) GROUP BY who`;
}

/**
 * An SQL condition for a tenant account that was copied from another group, and that this group has not set
 * up yet. Such accounts are not compared, because each member of a follower may lock them at a different
 * time.
 */
const IS_COPIED_TENANT =
  "@@global.read_only AND NOT account->>'$.group' <=> @@global.group_replication_group_name";

const ATTEMPTS = 3;
const RETRY_PAUSE_MS = 500;

/**
 * Returns the accounts on which a copy does not match the original server. An account is `different` only if
 * the same mismatch shows in every attempt, each made after the copies have caught up. The sessions must have
 * been set up by `prepareSession`.
 */
export async function compareAccounts(
  servers: Servers,
  sleep: (milliseconds: number) => Promise<unknown>,
): Promise<AccountOutcome[]> {
  const query = await digestQuery([servers.original, ...servers.copies].map(({ db }) => db));
  const copied = new Set(
    (await readTenantAccountNames(servers.original.db, IS_COPIED_TENANT)).map((user) => `${user}@%`),
  );
  let suspects = [...(await mismatches(servers, query))].filter(([, { account }]) => !copied.has(account));
  const changing = new Set<string>();
  for (let attempt = 1; attempt < ATTEMPTS && suspects.length > 0; attempt++) {
    await sleep(RETRY_PAUSE_MS);
    const found = await mismatches(servers, query);
    suspects = suspects.filter(([key]) => found.has(key));
    for (const [key, { digests }] of suspects) if (found.get(key)?.digests !== digests) changing.add(key);
  }
  return suspects.map(([key, { account, server }]) => ({
    account: account.replace(/\p{C}/gu, '?'),
    server,
    result: changing.has(key) ? 'unknown' : 'different',
  }));
}

async function mismatches(servers: Servers, query: string) {
  const read = async (db: Queryable) =>
    new Map((await db.query(query, QUERY_TIMEOUT_MS)).map(([account, digest]) => [account ?? '', digest]));
  const own = await read(servers.original.db);
  await catchUp(servers, CATCH_UP_SECONDS.unlocked);
  const found = new Map<string, { account: string; server: string; digests: string }>();
  for (const { name: server, db } of servers.copies) {
    const theirs = await read(db);
    for (const account of [...own.keys(), ...theirs.keys()].sort()) {
      const a = own.get(account);
      const b = theirs.get(account);
      if (a !== b) found.set(`${server} ${account}`, { account, server, digests: `${a} ${b}` });
    }
  }
  return found;
}

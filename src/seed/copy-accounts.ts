/**
 * Copies the source's accounts as rows of the grant tables. Account statements would not do: SHOW CREATE USER
 * omits the secondary password and a password's age, and GRANT refuses a dropped table or a role that is not
 * copied.
 */

import { fromHex, toHex } from '../mysql/agent-protocol/hex.ts';
import {
  PASSWORD_PLUGINS,
  USER_ACCOUNTS,
  USER_ROUTINES,
} from '../mysql/source/cloud-provider-accounts-and-schemas.ts';
import {
  lockTenantAccountsSql,
  readTenantAccountNames,
} from '../mysql/source/lock-copied-tenant-accounts.ts';
import { QUERY_TIMEOUT_MS, type Queryable } from '../mysql/sql/queryable.ts';
import {
  type GrantRow,
  grantTableWithCommonColumns,
  readRows,
  writeRows,
} from './read-write-grant-tables.ts';
import { truncatedNameList } from './success-message.ts';

const isCopied = (account: string): string =>
  `(${account}) IN (SELECT user, host FROM mysql.user WHERE ${USER_ACCOUNTS})`;
const OF_COPIED = isCopied('user, host');

const HAS_PASSWORD =
  `plugin IN (${PASSWORD_PLUGINS}) AND (plugin <> 'mysql_native_password' OR IFNULL(authentication_string, '') <> '')` +
  " AND User_attributes->'$.multi_factor_authentication' IS NULL";

/** For each grant table, the WHERE condition that selects the rows to copy unchanged. */
const PLAIN_ROWS = {
  user: `${USER_ACCOUNTS} AND ${HAS_PASSWORD}`,
  db: OF_COPIED,
  tables_priv: OF_COPIED,
  columns_priv: OF_COPIED,
  procs_priv: `${OF_COPIED} AND ${USER_ROUTINES}`,
  proxies_priv: OF_COPIED,
  role_edges: `${isCopied('TO_USER, TO_HOST')} AND ${isCopied('FROM_USER, FROM_HOST')}`,
  default_roles: `${OF_COPIED} AND ${isCopied('DEFAULT_ROLE_USER, DEFAULT_ROLE_HOST')}`,
};

/** The privileges that replace a removed one. MySQL 8.2 split SET_USER_ID in two. */
const SUCCESSORS: ReadonlyMap<string, readonly string[]> = new Map([
  ['SET_USER_ID', ['SET_ANY_DEFINER', 'ALLOW_NONEXISTENT_DEFINER']],
]);

const accountOf = (user?: string | null, host?: string | null): string =>
  `${fromHex(user ?? '')}@${fromHex(host ?? '')}`;

/** Copies the accounts and their privileges. Resolves with warnings about what differs from the source. */
export async function copyAccounts(
  source: Queryable,
  target: Queryable,
  say: (line: string) => void,
): Promise<string[]> {
  await source.query('START TRANSACTION WITH CONSISTENT SNAPSHOT', QUERY_TIMEOUT_MS);
  for (const [name, where] of Object.entries(PLAIN_ROWS)) {
    const table = await grantTableWithCommonColumns(source, target, name);
    await writeRows(target, table, await readRows(source, table, where));
  }
  const locked = await copyAsLocked(source, target);
  const lost = [...(await copyDynamicPrivileges(source, target)), ...(await rolesLeftOut(source))];
  const tenants = await readTenantAccountNames(source);
  await source.query('COMMIT', QUERY_TIMEOUT_MS);
  await target.query('FLUSH PRIVILEGES', QUERY_TIMEOUT_MS);
  // Lock the accounts that belong to the source's MysqlDatabases. The later step adopt.sh does so too, but
  // finds them in the copied data, and would miss those created since the data's snapshot.
  if (tenants.length > 0) await target.query(lockTenantAccountsSql(tenants), QUERY_TIMEOUT_MS);
  for (const grant of lost) say(`a privilege was not granted: ${grant}`);
  return [
    ...(locked.length > 0
      ? [`Locked, as they have no password that works here: ${truncatedNameList(locked)}.`]
      : []),
    ...(lost.length > 0 ? ['Some privileges could not be granted: the log of the Job names them.'] : []),
  ];
}

/**
 * Copies the accounts whose authentication method does not work on the target, and locks them. They are still
 * needed as roles or definers. Resolves with the names of those that were not locked on the source.
 */
async function copyAsLocked(source: Queryable, target: Queryable): Promise<string[]> {
  const table = await grantTableWithCommonColumns(source, target, 'user');
  const rows = await readRows(source, table, `${USER_ACCOUNTS} AND NOT (${HAS_PASSWORD})`);
  await writeRows(target, table, rows.map(withoutLogin));
  return rows
    .filter((row) => fromHex(row.account_locked ?? '') === 'N')
    .map(({ user, host }) => accountOf(user, host));
}

function withoutLogin(row: GrantRow): GrantRow {
  const attributes = row.user_attributes ? JSON.parse(fromHex(row.user_attributes)) : {};
  const { additional_password: _, multi_factor_authentication: __, ...others } = attributes;
  return {
    ...row,
    plugin: toHex('caching_sha2_password'),
    authentication_string: '',
    account_locked: toHex('Y'),
    user_attributes: Object.keys(others).length > 0 ? toHex(JSON.stringify(others)) : null,
  };
}

/**
 * Copies the grants of dynamic privileges. Resolves with the grants that were skipped because the target does
 * not know the privilege.
 */
async function copyDynamicPrivileges(source: Queryable, target: Queryable): Promise<string[]> {
  const table = await grantTableWithCommonColumns(source, target, 'global_grants');
  // The target's root has every dynamic privilege, so this table lists all that the target knows.
  const known = new Set(
    (await target.query('SELECT PRIV FROM mysql.global_grants', QUERY_TIMEOUT_MS)).flat(),
  );
  const grants = (await readRows(source, table, OF_COPIED)).flatMap((row) => {
    const name = fromHex(row.priv ?? '');
    const names = known.has(name) ? [name] : (SUCCESSORS.get(name) ?? [name]);
    return names.map((privilege) => ({ privilege, row }));
  });
  const kept = grants.filter(({ privilege }) => known.has(privilege));
  await writeRows(
    target,
    table,
    kept.map(({ privilege, row }) => ({ ...row, priv: toHex(privilege) })),
  );
  return grants
    .filter(({ privilege }) => !known.has(privilege))
    .map(({ privilege, row }) => `${privilege} to ${accountOf(row.user, row.host)}`);
}

async function rolesLeftOut(source: Queryable): Promise<string[]> {
  const rows = await source.query(
    'SELECT FROM_USER, FROM_HOST, TO_USER, TO_HOST FROM mysql.role_edges' +
      ` WHERE ${isCopied('TO_USER, TO_HOST')} AND NOT ${isCopied('FROM_USER, FROM_HOST')}`,
    QUERY_TIMEOUT_MS,
  );
  return rows.map(([role, roleHost, user, host]) => `the role ${role}@${roleHost} to ${user}@${host}`);
}

/**
 * Returns a warning if views, routines, triggers or events of the copy have definers that do not exist there.
 */
export async function missingDefiners(target: Queryable): Promise<string[]> {
  const definers = ['VIEWS', 'ROUTINES', 'TRIGGERS', 'EVENTS']
    .map((table) => `SELECT CAST(DEFINER AS BINARY) AS name FROM information_schema.${table}`)
    .join(' UNION ');
  const rows = await target.query(
    `SELECT name FROM (${definers}) AS definers` +
      " WHERE name NOT IN (SELECT CAST(CONCAT(user, '@', host) AS BINARY) FROM mysql.user) ORDER BY name",
    QUERY_TIMEOUT_MS,
  );
  const names = rows.map(([name]) => `${name}`);
  return names.length > 0 ? [`Create these definers after the promotion: ${truncatedNameList(names)}.`] : [];
}

/**
 * What a server has of tenants: one table. Attributes of accounts would not do: a follower does not replicate them, and a user can set its own
 * together with its password.
 */
import { OWNERS_SCHEMA, OWNERS_TABLE } from '../../api/accounts.ts';
import type { Grant } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { jsonIn, type Row } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';

export interface Owner {
  readonly kind: 'database' | 'user';
  readonly name: string;
  /** Empty: it was dropped, and the name is free. */
  readonly namespace: string;
}

export interface ServerAccount {
  readonly name: string;
  readonly isLocked: boolean;
  /** For which it was created. Undefined: it is no tenant's. */
  readonly namespace?: string | undefined;
  /** On which it was given privileges. */
  readonly database?: string | undefined;
  /** Of the WantedUser with which a login has worked, unless the account has changed since. */
  readonly provenDigest?: string | undefined;
}

/** Names that differ only in case are one, whatever lower_case_table_names is here or after a migration. */
export const ownerKey = (kind: Owner['kind'], name: string): string => `${kind} ${name.toLowerCase()}`;

export const ownersByKey = (owners: readonly Owner[]): Map<string, Owner> =>
  new Map(owners.map((owner) => [ownerKey(owner.kind, owner.name), owner]));

const OWNERS = `${OWNERS_SCHEMA}.${OWNERS_TABLE}`;
/** ER_BAD_DB_ERROR, ER_NO_SUCH_TABLE */
const isMissing = (error: unknown): boolean => [1049, 1146].includes(serverError(error) ?? 0);
const noneIfMissing = (error: unknown): Row[] => {
  if (isMissing(error)) return [];
  throw error;
};

export async function readOwners({ server }: MemberSession): Promise<Owner[]> {
  const found = await server
    .rows(`SELECT kind, name, namespace FROM ${OWNERS} ORDER BY kind, name`)
    .catch(noneIfMissing);
  return found.map(({ kind, name, namespace }) => ({
    kind: kind === 'user' ? kind : 'database',
    name: String(name),
    namespace: String(namespace),
  }));
}

export async function writeOwner({ server }: MemberSession, { kind, name, namespace }: Owner): Promise<void> {
  const replace = () =>
    server.query(
      `REPLACE INTO ${OWNERS} (kind, name, namespace) VALUES (${[kind, name, namespace].map(quoteText)})`,
    );
  await replace().catch(async (error: unknown) => {
    if (!isMissing(error)) throw error;
    await server.query(`CREATE DATABASE IF NOT EXISTS ${OWNERS_SCHEMA}`);
    await server.query(
      `CREATE TABLE IF NOT EXISTS ${OWNERS} (kind ENUM('database', 'user'), name VARCHAR(64), namespace VARCHAR(63) NOT NULL,` +
        ' account JSON, PRIMARY KEY (kind, name)) ENGINE = InnoDB COLLATE ascii_general_ci',
    );
    await replace();
  });
}

/** What was done to an account. */
export interface AccountRecord {
  /** The name of the group in which it was done. */
  readonly group: string;
  readonly database?: string;
  /** How the grants spell the database. That depends on partial_revokes. */
  readonly pattern?: string;
  readonly grants?: readonly Grant[];
  /** Once all is set: that of the WantedUser, and what the account was like then. */
  readonly digest?: string;
  readonly fingerprint?: string | undefined;
  readonly hasLoggedIn?: true;
}

export async function writeRecord(
  { server }: MemberSession,
  user: string,
  record: AccountRecord,
): Promise<void> {
  const account = quoteText(JSON.stringify(record));
  await server.query(
    `UPDATE ${OWNERS} SET account = ${account} WHERE kind = 'user' AND name = ${quoteText(user)}`,
  );
}

/** It tells a tenant's account that has no record: one that was just created, or that a follower's source has dropped. */
export const MARK = `ATTRIBUTE '{"mysqlDatabase": true}'`;

/** Changes with whatever could keep a user from its database, or let it into another. */
const FINGERPRINT = `LEFT(SHA2(CONCAT_WS(' ', HEX(authentication_string), ssl_type, max_user_connections, password_expired,
    password_last_changed + INTERVAL NULLIF(IFNULL(password_lifetime, @@global.default_password_lifetime), 0) DAY < NOW(), @@global.partial_revokes,
    (SELECT SUM(CRC32(CONCAT_WS(' ', HEX(Db), d.Select_priv, d.Insert_priv, d.Create_priv))) FROM mysql.db d WHERE d.User = u.User AND d.Host = u.Host)), 256), 16)`;

export interface LiveAccount extends ServerAccount {
  readonly fingerprint: string;
  readonly record: AccountRecord | undefined;
}

/** No namespace has this name. */
const FORMER_OWNER = '(none)';

/** All, or that of one tenant's user. */
export async function readAccounts({ server }: MemberSession, user?: string): Promise<LiveAccount[]> {
  const only = user && quoteText(user);
  const owners = await server
    .rows(
      `SELECT name, namespace, account FROM ${OWNERS} WHERE kind = 'user' ${only ? `AND name = ${only}` : ''}`,
    )
    .catch(noneIfMissing);
  const byName = new Map(owners.map((row) => [String(row.name), row]));
  const found =
    await server.rows(`SELECT User AS name, Host AS host, account_locked AS locked, User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL AS marked,
      ${FINGERPRINT} AS fingerprint FROM mysql.user u ${only ? `WHERE Host = '%' AND User = ${only}` : ''}`);
  return found.map(({ name, host, locked, marked, fingerprint }) => {
    const owner = String(host) === '%' ? byName.get(String(name)) : undefined;
    const record = jsonIn<AccountRecord>(owner?.account);
    return {
      name: String(name),
      isLocked: locked === 'Y',
      namespace:
        owner && (record || Number(marked) === 1) ? String(owner.namespace) || FORMER_OWNER : undefined,
      database: record?.database,
      provenDigest: record?.hasLoggedIn && record.fingerprint === fingerprint ? record.digest : undefined,
      fingerprint: String(fingerprint),
      record,
    };
  });
}

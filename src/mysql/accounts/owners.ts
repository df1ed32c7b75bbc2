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
  readonly claim?: Claim | undefined;
}

/** Who asked for it last. Only they may drop it. */
export interface Claim {
  /** The uid of the Mysql: a restore may have the name and the group name of its source. */
  readonly mysql: string;
  /** The generation of each MysqlDatabase, by its uid. */
  readonly objects: Readonly<Record<string, number>>;
}

interface DatabaseAccess {
  readonly database: string;
  readonly grants: readonly Grant[];
  /** Of the WantedUser that was last set. */
  readonly digest?: string | undefined;
  /** Of the WantedUser with which a login has worked, unless the account has changed since. */
  readonly provenDigest?: string | undefined;
}

export interface ServerAccount {
  readonly name: string;
  readonly isLocked: boolean;
  /** For which it was created. Undefined: it is no tenant's. */
  readonly namespace?: string | undefined;
  /** On which it was given privileges. */
  readonly databases?: readonly DatabaseAccess[] | undefined;
}

/** Names that differ only in case are one, whatever lower_case_table_names is here or after a migration. */
export const ownerKey = (kind: Owner['kind'], name: string): string => `${kind} ${name.toLowerCase()}`;

export const ownersByKey = (owners: readonly Owner[]): Map<string, Owner> =>
  new Map(owners.map((owner) => [ownerKey(owner.kind, owner.name), owner]));

export const OWNERS: string = `${OWNERS_SCHEMA}.${OWNERS_TABLE}`;
/** ER_BAD_DB_ERROR, ER_NO_SUCH_TABLE */
export const isMissing = (error: unknown): boolean => [1049, 1146].includes(serverError(error) ?? 0);
export const noneIfMissing = (error: unknown): Row[] => {
  if (isMissing(error)) return [];
  throw error;
};

type OwnerRow = Owner & { readonly record: AccountRecord | undefined };

/** All, or the row of one user. */
export async function readOwners({ server }: MemberSession, user?: string): Promise<OwnerRow[]> {
  const only = user ? `WHERE kind = 'user' AND name = ${quoteText(user)}` : '';
  const found = await server.rows(`SELECT * FROM ${OWNERS} ${only} ORDER BY kind, name`).catch(noneIfMissing);
  return found.map(({ kind, name, namespace, claim, account }) => ({
    kind: kind === 'user' ? kind : 'database',
    name: String(name),
    namespace: String(namespace),
    claim: jsonIn<Claim>(claim),
    record: parseRecord(account),
  }));
}

/** ER_BAD_FIELD_ERROR */
const NO_SUCH_COLUMN = 1054;

/** Creates the table at the first need, or adds the column that one of an earlier release lacks. */
async function write({ server }: MemberSession, statement: string): Promise<void> {
  await server.query(statement).catch(async (error: unknown) => {
    if (serverError(error) === NO_SUCH_COLUMN) await server.query(`ALTER TABLE ${OWNERS} ADD claim JSON`);
    else if (isMissing(error)) {
      await server.query(`CREATE DATABASE IF NOT EXISTS ${OWNERS_SCHEMA}`);
      await server.query(
        `CREATE TABLE IF NOT EXISTS ${OWNERS} (kind ENUM('database', 'user'), name VARCHAR(64), namespace VARCHAR(63) NOT NULL,` +
          ' account JSON, claim JSON, PRIMARY KEY (kind, name)) ENGINE = InnoDB COLLATE ascii_general_ci',
      );
    } else throw error;
    await server.query(statement);
  });
}

const quoteClaim = (claim: Claim | undefined): string => (claim ? quoteText(JSON.stringify(claim)) : 'NULL');

export const writeOwner = (session: MemberSession, { kind, name, namespace, claim }: Owner): Promise<void> =>
  write(
    session,
    `REPLACE INTO ${OWNERS} (kind, name, namespace, claim) VALUES (${[kind, name, namespace].map(quoteText)}, ${quoteClaim(claim)})`,
  );

export const writeClaim = (session: MemberSession, { kind, name, claim }: Owner): Promise<void> =>
  write(
    session,
    `UPDATE ${OWNERS} SET claim = ${quoteClaim(claim)} WHERE kind = ${quoteText(kind)} AND name = ${quoteText(name)}`,
  );

/** What was done to an account. */
export interface AccountRecord {
  /** The name of the group in which it was done. */
  readonly group: string;
  /** What the account was like once all was set. */
  readonly fingerprint?: string | undefined;
  readonly databases: readonly RecordedAccess[];
}

export interface RecordedAccess {
  readonly database: string;
  /** How the grants spell the database. That depends on partial_revokes. */
  readonly pattern: string;
  readonly grants: readonly Grant[];
  /** Of the WantedUser, once all is set. */
  readonly digest?: string;
  readonly hasLoggedIn?: true;
}

/** The first database stands at the top level, where earlier releases have their only one. */
type StoredRecord = Omit<AccountRecord, 'databases'> &
  RecordedAccess & { readonly others?: readonly RecordedAccess[] };

function parseRecord(json: string | null | undefined): AccountRecord | undefined {
  const stored = jsonIn<StoredRecord>(json);
  if (!stored) return undefined;
  const { group, fingerprint, others = [], ...first } = stored;
  return { group, fingerprint, databases: first.database ? [first, ...others] : [] };
}

export async function writeRecord(
  { server }: MemberSession,
  user: string,
  { databases: [first, ...others], ...record }: AccountRecord,
): Promise<void> {
  const account = quoteText(JSON.stringify({ ...record, ...first, ...(others.length > 0 && { others }) }));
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
  /** Of its connections. 0: none. */
  readonly limit: number;
  readonly fingerprint: string;
  readonly record: AccountRecord | undefined;
}

/** In place of a namespace: the account is left from a seed, and the source has dropped it. */
export const FORMER_OWNER = '(none)';

/** All, or that of one tenant's user. */
export async function readAccounts(
  session: MemberSession,
  rows: readonly OwnerRow[],
  user?: string,
): Promise<LiveAccount[]> {
  const only = user && quoteText(user);
  const owners = rows.filter(({ kind }) => kind === 'user');
  const byName = new Map(owners.map((owner) => [owner.name, owner]));
  const found =
    await session.server.rows(`SELECT User AS name, Host AS host, account_locked AS locked, User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL AS marked,
      max_user_connections AS most, ${FINGERPRINT} AS fingerprint FROM mysql.user u ${only ? `WHERE Host = '%' AND User = ${only}` : ''}`);
  return found.map(({ name, host, locked, marked, most, fingerprint }) => {
    const owner = String(host) === '%' ? byName.get(String(name)) : undefined;
    const record = owner?.record;
    return {
      name: String(name),
      isLocked: locked === 'Y',
      namespace: owner && (record || Number(marked) === 1) ? owner.namespace || FORMER_OWNER : undefined,
      databases: record?.databases.map(({ database, grants, digest, hasLoggedIn }) => ({
        database,
        grants,
        digest,
        provenDigest: hasLoggedIn && record.fingerprint === fingerprint ? digest : undefined,
      })),
      limit: Number(most),
      fingerprint: String(fingerprint),
      record,
    };
  });
}

export const readAccount = async (session: MemberSession, user: string): Promise<LiveAccount | undefined> =>
  (await readAccounts(session, await readOwners(session, user), user))[0];

/**
 * Reads and writes the table mysql_operator.owners. It records which namespace owns each database and account
 * of a tenant (a MysqlDatabase), and what the operator has applied to those accounts. Account attributes
 * cannot hold this: a follower does not replicate them, and a user can set its own together with its
 * password.
 */
import { OWNERS_SCHEMA, OWNERS_TABLE } from '../../api/operator-account-names.ts';
import type { Grant } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn, type Row } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { IS_PAST_LIFETIME } from './grant-table-expressions.ts';

export interface Owner {
  readonly kind: 'database' | 'user';
  readonly name: string;
  /** The namespace that owns the name, or '' if the database or user was dropped and the name is free. */
  readonly namespace: string;
  readonly claim?: NameClaim | undefined;
}

/** The MysqlDatabases that last requested a database or user. Only they may drop it. */
export interface NameClaim {
  /**
   * The uid of the Mysql on which the request was made. Its name or its Group Replication name would not
   * identify it, because a restored Mysql may share both with the original.
   */
  readonly mysql: string;
  /** The generation of each MysqlDatabase, by its uid. */
  readonly objects: Readonly<Record<string, number>>;
}

interface DatabaseAccess {
  readonly database: string;
  readonly grants: readonly Grant[];
  /**
   * A digest of the password, grants and connection limit that were last applied to the account for this
   * database.
   */
  readonly digest?: string | undefined;
  /**
   * The same value as `digest` once a test login with those settings has succeeded. It is undefined before
   * that, and if the account has changed since.
   */
  readonly provenDigest?: string | undefined;
}

export interface ServerAccount {
  readonly name: string;
  readonly isLocked: boolean;
  /** The namespace of the tenant that owns the account, or undefined if no tenant does. */
  readonly namespace?: string | undefined;
  /** The databases on which the operator has granted privileges to the account. */
  readonly databases?: readonly DatabaseAccess[] | undefined;
}

/**
 * Returns the key under which the owner of a database or user name is looked up. The key ignores letter case,
 * because names that differ only in case collide on a server with lower_case_table_names, to which the data
 * may move later.
 */
export const ownerKey = (kind: Owner['kind'], name: string): string => `${kind} ${name.toLowerCase()}`;

export const ownersByKey = (owners: readonly Owner[]): Map<string, Owner> =>
  new Map(owners.map((owner) => [ownerKey(owner.kind, owner.name), owner]));

export const OWNERS: string = `${OWNERS_SCHEMA}.${OWNERS_TABLE}`;
/** True if a database or table does not exist (ER_BAD_DB_ERROR, ER_NO_SUCH_TABLE). */
export const isMissing = (error: unknown): boolean => [1049, 1146].includes(serverError(error) ?? 0);
export const noneIfMissing = (error: unknown): Row[] => {
  if (isMissing(error)) return [];
  throw error;
};

type OwnerRow = Owner & { readonly record: AccountRecord | undefined };

/**
 * Reads all rows of the owners table, or only the row of `user`. If `withDetails` is false, claims are left
 * out and records are empty, which is enough to tell who owns a name and much faster.
 */
export async function readOwners(
  { server }: MemberSession,
  user?: string,
  withDetails = true,
): Promise<OwnerRow[]> {
  const only = user ? `WHERE kind = 'user' AND name = ${quoteText(user)}` : '';
  const columns = withDetails ? '*' : "kind, name, namespace, IF(account IS NULL, NULL, '{}') AS account";
  const found = await server
    .rows(`SELECT ${columns} FROM ${OWNERS} ${only} ORDER BY kind, name`)
    .catch(noneIfMissing);
  return found.map(({ kind, name, namespace, claim, account }) => ({
    kind: kind === 'user' ? kind : 'database',
    name: String(name),
    namespace: String(namespace),
    claim: jsonIn<NameClaim>(claim),
    record: parseRecord(account),
  }));
}

/** MySQL's error number for an unknown column (ER_BAD_FIELD_ERROR). */
const NO_SUCH_COLUMN = 1054;

/**
 * Runs a write to the owners table, and creates the table if it is missing.
 *
 * Legacy (data of ab5f151): The owners table of that release has no `claim` column, so the first write that
 * needs the column adds it.
 */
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

const quoteClaim = (claim: NameClaim | undefined): string =>
  claim ? quoteText(JSON.stringify(claim)) : 'NULL';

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

export type LockOwner = 'operator' | 'administrator' | 'none';

/** The record of what the operator has applied to a tenant's account, stored in the owners table. */
export interface AccountRecord {
  /**
   * The Group Replication name of the Mysql that wrote the record. It differs in data copied from another
   * group.
   */
  readonly group: string;
  /**
   * The value of FINGERPRINT from when the operator last finished setting the account up. If the live value
   * differs, the account has changed since.
   */
  readonly fingerprint?: string | undefined;
  /**
   * Who has locked the account. The operator records its own lock before it sets it, and unlocks no other. It
   * records an administrator's lock when it notices it, so that the lock also holds on a restore or a
   * standby.
   *
   * Legacy (data of b9a49cb): That release does not record its locks, so this is undefined in its records.
   */
  readonly lock?: LockOwner | undefined;
  readonly databases: readonly RecordedAccess[];
}

export interface RecordedAccess {
  readonly database: string;
  /**
   * The database name as it was written in GRANT. Whether wildcards are escaped depends on partial_revokes.
   */
  readonly pattern: string;
  readonly grants: readonly Grant[];
  /** The privileges that were copied from rows with wildcards (`RecordedGrants.copied`). */
  readonly copied?: readonly Grant[] | undefined;
  /**
   * A digest of the user's desired password, grants and connection limit. It is set only once all of them
   * have been applied.
   */
  readonly digest?: string;
  readonly hasLoggedIn?: true;
}

/**
 * The JSON form of an AccountRecord.
 *
 * Legacy (data of ab5f151): That release records a single database for each tenant account, so the first
 * database stays at the top level of the record and the rest go into `others`.
 */
type StoredRecord = Omit<AccountRecord, 'databases'> &
  RecordedAccess & { readonly others?: readonly RecordedAccess[] };

function parseRecord(json: string | null | undefined): AccountRecord | undefined {
  const stored = jsonIn<StoredRecord>(json);
  if (!stored) return undefined;
  const { group, fingerprint, lock, others = [], ...first } = stored;
  return { group, fingerprint, lock, databases: first.database ? [first, ...others] : [] };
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

/**
 * The CREATE USER clause that marks an account as a tenant's. It identifies accounts without a record in the
 * owners table: those that were just created, and those that a follower's source has dropped.
 */
export const TENANT_ATTRIBUTE = `ATTRIBUTE '{"mysqlDatabase": true}'`;

/**
 * An SQL expression that hashes the state of the account in the row `u` of mysql.user, to detect changes that
 * could lock the user out of its database or let it into another. The owners table stores its value, so the
 * expression must keep giving the same one.
 */
const FINGERPRINT = `LEFT(SHA2(CONCAT_WS(' ', HEX(authentication_string), ssl_type, max_user_connections, password_expired,
    ${IS_PAST_LIFETIME}, @@global.partial_revokes,
    (SELECT SUM(CRC32(CONCAT_WS(' ', HEX(Db), d.Select_priv, d.Insert_priv, d.Create_priv))) FROM mysql.db d WHERE d.User = u.User AND d.Host = u.Host)), 256), 16)`;

export interface LiveAccount extends ServerAccount {
  /** The account's connection limit, or 0 if it has none. */
  readonly limit: number;
  readonly fingerprint: string;
  readonly record: AccountRecord | undefined;
}

/**
 * The placeholder for the namespace of a tenant's account that no namespace owns any more. A follower has
 * such an account if it copied the account from its source, and the source has dropped it since, because
 * followers replicate the owners table but not changes of accounts.
 */
export const FORMER_OWNER = '(none)';

/**
 * Reads all accounts of the server, or only `user@%`, and combines each with its row of the owners table. The
 * fingerprint is the costly part, and is empty if `withFingerprint` is false.
 */
export async function readAccounts(
  session: MemberSession,
  rows: readonly OwnerRow[],
  user?: string,
  withFingerprint = true,
): Promise<LiveAccount[]> {
  const only = user && quoteText(user);
  const owners = rows.filter(({ kind }) => kind === 'user');
  const byName = new Map(owners.map((owner) => [owner.name, owner]));
  const found =
    await session.server.rows(`SELECT User AS name, Host AS host, account_locked AS locked, User_attributes->'$.metadata.mysqlDatabase' IS NOT NULL AS marked,
      max_user_connections AS most, ${withFingerprint ? FINGERPRINT : "''"} AS fingerprint FROM mysql.user u ${only ? `WHERE Host = '%' AND User = ${only}` : ''}`);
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

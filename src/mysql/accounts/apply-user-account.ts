/**
 * Creates, updates and drops the account of a user in spec.users. The account's JSON attribute records what
 * the operator has applied. So the operator revokes only the privileges that it has granted itself, and can
 * resume an interrupted update.
 */
import type { Grant, WantedUser, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { readCrossDatabaseReferences } from './definer-cross-database-references.ts';
import { type Grantee, setConnectionLimit, setGrants, unionOfGrants } from './grants.ts';
import { setPassword } from './set-password.ts';
import {
  describeObjects,
  objectsAtRiskFromGrantChange,
  REDEFINE_ADVICE,
  type StoredObjects,
} from './stored-objects-and-definers.ts';

/** Tries a login, and returns true if the server accepts the password. */
export type PasswordCheck = (user: string, password: string) => Promise<boolean>;

/**
 * The operator's record of what it has applied to an account, stored under `given` in the account's
 * attribute.
 */
interface AppliedRecord {
  /**
   * A digest of the user's desired password, grants and connection limit. It is set only once all of them
   * have been applied.
   */
  readonly digest?: string | undefined;
  readonly grants: readonly Grant[];
  /** True if the operator set the account's connection limit, and so may remove it. */
  readonly limited?: true;
  /** True if the operator locked the account, and so may unlock it. */
  readonly locked?: true;
  /**
   * Identifies the Mysql that set the account's password (`WantedUsers.keyId`). It names another Mysql if the
   * account came with restored or replicated data.
   */
  readonly keyId?: string;
}

export const RETRY_ADVICE = 'To ask again, remove the entry, wait for the status to change, and add it again';

export async function accountsOf(
  { server }: MemberSession,
  users: readonly WantedUser[],
): Promise<ReadonlyMap<string, AppliedRecord>> {
  const found = await server.rows(
    "SELECT USER AS name, ATTRIBUTE->'$.given' AS given FROM information_schema.USER_ATTRIBUTES" +
      ` WHERE HOST = '%' AND USER IN (${['', ...users.map(({ name }) => name)].map(quoteText)})`,
  );
  return new Map(
    found.map(({ name, given }) => {
      const { grants, ...rest } = jsonIn<Partial<AppliedRecord>>(given) ?? {};
      return [String(name), { ...rest, grants: Array.isArray(grants) ? grants.filter(isGrant) : [] }];
    }),
  );
}

/**
 * Validates a grant from an account's attribute. The attribute is untrusted, because a user can set it
 * together with its password, and the privilege names go into a REVOKE unquoted.
 */
const isGrant = (grant: Partial<Grant> | null): boolean =>
  typeof grant?.on === 'string' &&
  Array.isArray(grant.privileges) &&
  grant.privileges.every((one) => typeof one === 'string' && /^[A-Z_ ]+$/.test(one));

interface DeclaredAccount extends Grantee {
  /** What the operator has applied to the account, or undefined if the account does not exist. */
  readonly given: AppliedRecord | undefined;
  readonly admits: PasswordCheck;
}

async function lock({ session: { server }, name }: Grantee): Promise<void> {
  await server.query(
    `ALTER USER ${name}@'%' ACCOUNT LOCK ATTRIBUTE '{"given": {"digest": null, "locked": true}}'`,
  );
}

/**
 * Locks the account of a user with `ensure: absent`, if the operator has set that account up. Unlike a drop,
 * this is done even for an old request, because restored or standby data may still have an account that was
 * dropped on the original Mysql.
 */
export async function lockIfDeclared(account: DeclaredAccount): Promise<undefined> {
  if (account.given?.digest !== undefined) await lock(account);
}

/**
 * Drops the account. If it is the definer of stored objects, it is only locked, so that they keep working,
 * and the reason is returned.
 */
export async function dropUser(
  account: DeclaredAccount,
  defined: readonly StoredObjects[],
): Promise<string | undefined> {
  if (!account.given || defined.length === 0)
    return void (await account.session.server.query(`DROP USER IF EXISTS ${account.name}@'%'`));
  await lock(account);
  return `it is locked but not dropped, as it is the definer of ${describeObjects(defined)}: ${REDEFINE_ADVICE}`;
}

/**
 * Finds the grants that the spec has removed, but that the triggers, views, routines or events defined by
 * this user may still need. If there are any, returns the user with these grants as `kept`, and a message for
 * the status. The user's digest is then cleared, so that the next `setUsers` does not skip the user as up to
 * date.
 */
export async function keepDefinerGrants(
  user: WantedUser,
  { session, given }: DeclaredAccount,
  own: readonly StoredObjects[],
): Promise<{ readonly allowed: AllowedUser; readonly why?: string }> {
  const change = { defined: own, before: given?.grants ?? [], after: user.grants };
  const defined = [...own, ...(await readCrossDatabaseReferences(session.server, [change]))];
  const kept =
    given?.grants.filter((grant) => objectsAtRiskFromGrantChange(defined, [grant], user.grants).length > 0) ??
    [];
  if (kept.length === 0) return { allowed: user };
  return {
    allowed: { ...user, digest: '', kept },
    why: `it keeps its privileges, as it is the definer of ${describeObjects(objectsAtRiskFromGrantChange(defined, kept, user.grants))}: ${REDEFINE_ADVICE}. ${RETRY_ADVICE}`,
  };
}

/**
 * A wanted user, plus the `kept` grants that must not be revoked. These are never granted either, because
 * they come from the account's attribute, which the user can forge.
 */
type AllowedUser = WantedUser & { readonly kept?: readonly Grant[] };

export async function applyUserAccount(
  { name: user, password = '', grants, kept = [], maxConnections, digest }: AllowedUser,
  account: DeclaredAccount,
  { keyId, givenOnCopy = [] }: WantedUsers,
): Promise<undefined> {
  const { session, given, admits } = account;
  const { server } = session;
  const retainsOld = !givenOnCopy.includes(user) || (given?.keyId ?? keyId) === keyId;
  if (given) await setPassword(session, { user, password, retainsOld, admits: () => admits(user, password) });
  else
    await server.query(`CREATE USER IF NOT EXISTS ${account.name}@'%' IDENTIFIED BY ${quoteText(password)}`);
  if (given?.locked) await server.query(`ALTER USER ${account.name}@'%' ACCOUNT UNLOCK`);
  const before = given?.grants ?? [];
  // Record the grants before granting them, so that they are still known as the operator's after a crash. The
  // digest stays cleared until the update is complete.
  await mergeAttribute(session, account.name, {
    given: { digest: null, grants: unionOfGrants(before, grants), ...(maxConnections && { limited: true }) },
  });
  if (maxConnections || given?.limited) await setConnectionLimit(account, maxConnections);
  await setGrants(
    account,
    grants,
    before.filter((grant) => !kept.includes(grant)),
  );
  await mergeAttribute(session, account.name, {
    given: {
      digest,
      keyId,
      locked: null,
      grants: unionOfGrants(kept, grants),
      ...(given?.limited && !maxConnections && { limited: null }),
    },
  });
}

/** Merges these keys into an account's JSON attribute. `name` is the user name as a quoted SQL string. */
export async function mergeAttribute(
  { server }: MemberSession,
  name: string,
  attribute: object,
): Promise<void> {
  await server.query(`ALTER USER ${name}@'%' ATTRIBUTE ${quoteText(JSON.stringify(attribute))}`);
}

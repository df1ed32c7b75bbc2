/**
 * Reads the accounts of spec.users with the operator's records of them, and works out which parts of each
 * declaration are due, which means that the operator may apply them now. Only what an edit of the spec has
 * changed is due, so that the operator does not give back access that an administrator has taken away.
 */
import { hash } from 'node:crypto';
import type { Grant, WantedUser, WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { jsonIn } from '../sql/queryable.ts';
import { type AppliedUser, readAppliedAccounts } from './applied-users-record.ts';
import type { Due } from './diff-account.ts';
import type { RecordedGrant, RecordedGrants } from './diff-grants.ts';
import type { Spelling } from './level-spelling.ts';
import { filterGrants, includedIn, isTableLevel, withNamedPrivileges } from './privileges.ts';
import { type AccountState, readLiveAccounts, readMissingTables } from './read-live-accounts.ts';

/**
 * The record of what the operator has given to an account. It is stored in that account's own attribute,
 * under the key `given`, and stays there when the user leaves the spec. The user can forge it, so it causes
 * no grant unless the spec has changed too.
 */
export interface GivenRecord extends RecordedGrants {
  /**
   * A digest of the password, grants and connection limit that were applied. It is undefined while an update
   * is in progress, and '' if the last update could not apply all of them.
   */
  readonly digest?: string | undefined;
  /**
   * The declared privileges that had already been granted when the update in progress began. If that update
   * is interrupted, the next one grants only the others. The list is empty between updates.
   */
  readonly settled: readonly Grant[];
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

export interface DeclaredAccount {
  /** The user of the spec, with ALL expanded in its grants. */
  readonly user: WantedUser;
  /** The live account and its record. Both are undefined if the account does not exist. */
  readonly live: AccountState | undefined;
  readonly given: GivenRecord | undefined;
  /**
   * What the operator last applied to this user. It is undefined if the user is new in the spec, or if an
   * older release, which kept no such record, has applied it.
   */
  readonly applied: AppliedUser | undefined;
  readonly due: Due & { readonly password: boolean };
  readonly spelling: Spelling;
  readonly missingTables: ReadonlySet<string>;
}

export interface DeclaredAccounts {
  readonly accounts: readonly DeclaredAccount[];
  /**
   * The checksum that the accounts had at the last `setUsers` (`AppliedAccounts.tried`), if it was recorded.
   */
  readonly tried: string | undefined;
}

export const grantsDigestOf = ({ grants }: WantedUser): string =>
  hash('sha256', JSON.stringify(grants)).slice(0, 12);

export async function readDeclaredAccounts(
  session: MemberSession,
  wanted: WantedUsers,
): Promise<DeclaredAccounts> {
  const record = await readAppliedAccounts(session);
  const appliedUsers = new Map(record?.users.map((one) => [one.name, one]));
  const { accounts: found, spelling } = await readLiveAccounts(
    session.server,
    wanted.users.map(({ name }) => name),
  );
  // A rotation is normally seen from the password's digest. But the digests are keyed with the operator's own
  // password, so all of them differ after that has changed. A user then counts as rotated only if its
  // connection Secret holds another password than the wanted one.
  const hasNewKey = record?.mysql === wanted.mysql && record?.keyId !== wanted.keyId;
  const isRotated = ({ name, password }: WantedUser, applied: AppliedUser): boolean =>
    hasNewKey ? wanted.published?.[name] !== password : applied.password !== wanted.passwordDigests?.[name];
  const accounts = wanted.users.map((declared) => {
    const user = { ...declared, grants: withNamedPrivileges(declared.grants) };
    const live = found.get(user.name);
    const given = live && parseGiven(live.given);
    const applied = appliedUsers.get(user.name);
    const isWithheld = !record && (wanted.withheld?.includes(user.name) ?? false);
    const due = applied
      ? dueAfterEdit(user, given, applied, isRotated(user, applied))
      : dueWithoutRecord(user, given, isWithheld);
    return { user, live, given, applied, due, spelling };
  });
  const tables = accounts.flatMap(({ due }) => due.grants.map(({ on }) => on)).filter(isTableLevel);
  const missingTables = await readMissingTables(session.server, [...new Set(tables)]);
  return { accounts: accounts.map((one) => ({ ...one, missingTables })), tried: record?.tried };
}

/**
 * Returns the declared privileges that still have to be granted: those in `pending`, which an earlier update
 * could not grant, and those that the account's record does not list as granted.
 */
function newGrants(
  user: WantedUser,
  given: GivenRecord | undefined,
  pending: readonly Grant[] = [],
): Grant[] {
  const wasGranted = includedIn((given?.digest === undefined ? given?.settled : given.grants) ?? []);
  const isPending = includedIn(pending);
  return filterGrants(user.grants, (level, one) => isPending(level, one) || !wasGranted(level, one));
}

/**
 * Returns what is due for a user that was applied before: the parts in which the spec differs from `applied`.
 */
function dueAfterEdit(
  user: WantedUser,
  given: GivenRecord | undefined,
  applied: AppliedUser,
  isRotated: boolean,
): DeclaredAccount['due'] {
  const { pending = [] } = applied;
  const isEdited = !given || applied.grants !== grantsDigestOf(user);
  return {
    password: applied.password === undefined || isRotated,
    grants: isEdited ? newGrants(user, given, pending) : filterGrants(user.grants, includedIn(pending)),
    copies: given?.digest === undefined,
    limit: !given || applied.limit !== user.maxConnections,
    unlock: applied.grants === undefined && given?.locked === true,
  };
}

/**
 * Returns what is due for a user that `AppliedAccounts` does not list, judging by the account's own
 * attribute. `isWithheld` is true if an administrator has dropped the account or changed its password, and
 * the password has not been rotated since.
 */
function dueWithoutRecord(
  user: WantedUser,
  given: GivenRecord | undefined,
  isWithheld: boolean,
): DeclaredAccount['due'] {
  const isChanged = given?.digest !== user.digest;
  return {
    password: isChanged && !isWithheld,
    grants: isChanged ? newGrants(user, given) : [],
    copies: given?.digest === undefined,
    limit: isChanged && Boolean(user.maxConnections ?? given?.limited),
    unlock: given?.locked === true,
  };
}

/** Parses the record in an account's attribute. An account without one gets an empty record. */
export function parseGiven(json: string | undefined): GivenRecord {
  const { digest, grants, copied, settled, ...rest } = jsonIn<Partial<GivenRecord>>(json) ?? {};
  // MySQL stores the first attribute of an account as it is, so a cleared digest can be null.
  return {
    ...rest,
    digest: digest ?? undefined,
    grants: validGrants(grants),
    copied: validGrants(copied),
    settled: validGrants(settled),
  };
}

/**
 * Returns the well-formed grants of an account's attribute. The attribute is untrusted, because a user can
 * set it together with its password, and the privilege names go into a REVOKE unquoted.
 */
function validGrants(stored: unknown): RecordedGrant[] {
  const isGrant = (grant: Partial<Grant> | null): grant is RecordedGrant =>
    typeof grant?.on === 'string' &&
    Array.isArray(grant.privileges) &&
    grant.privileges.every((one) => typeof one === 'string' && /^[A-Z_ ]+$/.test(one));
  return withNamedPrivileges(Array.isArray(stored) ? stored.filter(isGrant) : []);
}

/** Applies the password and then the grants of one entry of spec.users that should have an account. */
import { fieldOf } from '../../api/spec-users.ts';
import type { WantedUsers } from '../members-interface.ts';
import { isLockTimeout } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import type { AppliedUser } from './applied-users-record.ts';
import { applyGrants, applyPassword, keepDefinerGrants, type PasswordCheck } from './apply-user-account.ts';
import { type DeclaredAccount, grantsDigestOf } from './declared-accounts.ts';
import type { TenantNameGuard } from './prevent-takeover-of-tenant-names.ts';
import { asRefusal, type Refusals } from './refusals.ts';
import { definedBy, type StoredObjects } from './stored-objects-and-definers.ts';

export const TABLE_LOCKED =
  'the change was blocked by a lock, for example by DDL on a table in its grants, and is tried again';

/** The state that one run of `setUsers` shares among all the users that it applies. */
export interface UsersRun {
  readonly session: MemberSession;
  readonly wanted: WantedUsers;
  readonly admits: PasswordCheck;
  /**
   * Runs a change unless the name belongs to a MysqlDatabase. If the server refuses the change, it returns
   * the server's message instead of throwing.
   */
  readonly guarded: TenantNameGuard;
  readonly stored: readonly StoredObjects[];
  readonly refusals: Refusals;
}

/**
 * Applies one user. Returns the user's entry for the record of applied accounts, or undefined if nothing has
 * ever been applied for it.
 */
export async function applyPresentUser(
  { session, wanted, admits, guarded, stored, refusals }: UsersRun,
  account: DeclaredAccount,
): Promise<AppliedUser | undefined> {
  const { user, live, applied, due } = account;
  const { name } = user;
  const field = fieldOf('users', user);
  await guarded('user', name, false, async () =>
    due.password ? applyPassword(session, account, wanted, admits) : undefined,
  ).then(
    (why) => refusals.add(field, why),
    (error: unknown) => refusals.postpone(field, TABLE_LOCKED, error),
  );
  const hasPassword = !(field in refusals.byField);
  if (!hasPassword && !(applied && live)) return applied;
  let result: AppliedUser = {
    ...applied,
    name,
    ...(hasPassword && { password: wanted.passwordDigests?.[name] }),
  };
  // An account that an administrator has dropped is created again only when its password is rotated.
  if (!live && !due.password) return result;
  // A refused grant is recorded under its own field. If it were recorded under the user's field, the
  // reconciler would take the password for refused, and would not write it to the connection Secret.
  const grantsField = `${field}.grants`;
  const { kept, why } = await keepDefinerGrants(session, account, definedBy(name, stored));
  const errors = await applyGrants(session, account, kept, { hasPassword, keyId: wanted.keyId }).then(
    ({ pending, errors: failed }) => {
      result = { ...result, grants: grantsDigestOf(user), limit: user.maxConnections, pending };
      return failed;
    },
    (error: unknown) => [error],
  );
  const reasons = new Set([why ?? [], errors.filter((error) => !isLockTimeout(error)).map(asRefusal)].flat());
  refusals.add(grantsField, [...reasons].join('; '));
  if (errors.some(isLockTimeout)) refusals.postpone(grantsField, TABLE_LOCKED, errors.find(isLockTimeout));
  return result;
}

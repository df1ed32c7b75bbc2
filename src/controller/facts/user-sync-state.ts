/** Determines how far `spec.databases` and `spec.users` have been applied on the primary. */

import { fieldOf } from '../../api/spec-users.ts';
import type { RefusedEntries, WantedUser, WantedUsers } from '../../mysql/members-interface.ts';
import { secretHasValues, suppliedPasswordEntries } from '../desired/credentials-secret.ts';
import { isLeftOver, isOurs } from '../desired/owner-references.ts';
import { requestedUsers } from '../desired/users.ts';
import type { Observed } from '../observe/observed.ts';
import { type UserLocks, userLocksOf } from './locks-blocking-user-changes.ts';
import type { MemberView } from './member-view.ts';

export interface UserSyncState extends Pick<UserLocks, 'isDue' | 'isPostponed'> {
  readonly wanted: WantedUsers;
  /** True if the primary has processed the current databases and users, although it may have refused some. */
  readonly areSet: boolean;
  /** For each spec field that is not applied, the server's or the operator's reason. */
  readonly refused: RefusedEntries;
}

/**
 * Returns the users that the server has not refused, or none while the primary has yet to process them.
 * Without a primary, as during sleep, the server's refusals are unknown and are not taken into account.
 */
export const acceptedUsers = (
  users: UserSyncState | undefined,
  hasPrimary: boolean,
): readonly WantedUser[] =>
  users && (users.areSet || !hasPrimary)
    ? users.wanted.users.filter((user) => !(fieldOf('users', user) in users.refused))
    : [];

/**
 * Returns the state of the spec's databases and users. Undefined if the spec has none, or while a password is
 * missing.
 */
export function userSyncStateOf(
  { mysql, children, bindings, passwords = {}, at }: Observed,
  primary: MemberView | undefined,
  online: readonly MemberView[],
): UserSyncState | undefined {
  const { users = [], databases = [] } = mysql.spec;
  if (
    users.length + databases.length === 0 ||
    !secretHasValues(children.secret, suppliedPasswordEntries(passwords))
  )
    return undefined;
  const isTaken = (name: string) => {
    const live = bindings[name];
    return live !== undefined && !isOurs(mysql, live) && !isLeftOver(mysql, live);
  };
  const request = requestedUsers(mysql, children.secret, isTaken);
  if (!request) return undefined;
  const set = primary?.report?.users;
  const areSet = set?.digest === request.wanted.digest;
  const faults = Object.entries(passwords).flatMap(([name, { fault }]) =>
    fault ? [[fieldOf('users', { name }), fault]] : [],
  );
  const { isDue, isPostponed, locked, waits } = userLocksOf(request.wanted, primary, online, at);
  return {
    wanted: { ...request.wanted, ...(locked.length > 0 && { locked }) },
    areSet,
    isDue,
    isPostponed,
    refused: { ...Object.fromEntries(faults), ...request.refused, ...(areSet ? set.refused : {}), ...waits },
  };
}

/** Determines how far `spec.databases` and `spec.users` have been applied on the primary. */

import type { MysqlSpec } from '../../api/mysql.ts';
import { connectionSecretName } from '../../api/object-names-labels-and-ports.ts';
import { textIn } from '../../api/secret-keys-and-values.ts';
import { fieldOf } from '../../api/spec-users.ts';
import type { RefusedEntries, WantedUser, WantedUsers } from '../../mysql/members-interface.ts';
import { usersRequestOf } from '../desired/users-request.ts';
import type { Observed } from '../observe/observed.ts';
import type { AccountDrift } from './account-drift.ts';
import { type UserLocks, userLocksOf } from './locks-blocking-user-changes.ts';
import type { MemberView } from './member-view.ts';

export interface UserSyncState extends Pick<UserLocks, 'isDue' | 'isPostponed'> {
  readonly wanted: WantedUsers;
  /** True if the primary has processed the current databases and users, although it may have refused some. */
  readonly areSet: boolean;
  /** For each spec field that is not applied, the server's or the operator's reason. */
  readonly refused: RefusedEntries;
  /** The server's own refusals. A user that has none here has its wanted password, if `areSet` is true. */
  readonly refusedByServer: RefusedEntries;
}

/**
 * True if the spec has users or databases that the primary has not processed. That includes a new user whose
 * password is not generated yet, for which `users` is undefined.
 */
export const hasUntriedEntries = ({
  spec,
  users,
}: {
  readonly spec: Pick<MysqlSpec, 'users' | 'databases'>;
  readonly users: UserSyncState | undefined;
}): boolean => (spec.users?.length ?? 0) + (spec.databases?.length ?? 0) > 0 && !users?.areSet;

/**
 * Returns the users that the server has not refused, or none while the primary has yet to process them.
 * Without a primary, as during sleep, the server's refusals are unknown and are not taken into account.
 */
export const acceptedUsers = (
  users: UserSyncState | undefined,
  hasPrimary: boolean,
): readonly WantedUser[] =>
  users && (users.areSet || !hasPrimary)
    ? users.wanted.users.filter((user) => !(fieldOf('users', user) in users.refusedByServer))
    : [];

/**
 * Returns the state of the spec's databases and users. Undefined if the spec has none, or while a password is
 * missing.
 */
export function userSyncStateOf(
  observed: Observed,
  primary: MemberView | undefined,
  online: readonly MemberView[],
  drift: AccountDrift,
): UserSyncState | undefined {
  const { passwords = {}, at } = observed;
  const request = usersRequestOf(observed);
  if (!request) return undefined;
  const set = primary?.report?.users;
  const areSet = set?.digest === request.wanted.digest;
  const faults = Object.entries(passwords).flatMap(([name, { fault }]) =>
    fault ? [[fieldOf('users', { name }), fault]] : [],
  );
  const { isDue, isPostponed, locked, waits } = userLocksOf(request.wanted, primary, online, at);
  const refusedByServer = areSet ? set.refused : {};
  return {
    wanted: {
      ...request.wanted,
      ...passwordsInUse(request.wanted, observed, drift),
      ...(locked.length > 0 && { locked }),
    },
    areSet,
    isDue: isDue || drift.isRepairDue,
    isPostponed,
    refused: { ...Object.fromEntries(faults), ...request.refused, ...refusedByServer, ...waits },
    refusedByServer,
  };
}

/** Returns what `setUsers` needs to know about the passwords in the connection Secrets. */
function passwordsInUse(
  { users }: WantedUsers,
  { mysql, bindings }: Observed,
  { status }: AccountDrift,
): Pick<WantedUsers, 'published' | 'withheld'> {
  const published = Object.fromEntries(
    users.flatMap(({ name }) => {
      const password = textIn(bindings[connectionSecretName(mysql.metadata.name, name)], 'password');
      return password ? [[name, password] as const] : [];
    }),
  );
  const hasLostPassword = (name: string) =>
    status?.findings?.some(
      ({ user, cause }) => user === name && (cause === 'Dropped' || cause === 'PasswordChanged'),
    );
  const withheld = users.flatMap(({ name, password }) =>
    hasLostPassword(name) && published[name] === password ? name : [],
  );
  return { published, withheld };
}

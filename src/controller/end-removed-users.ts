/** Ends the sessions of the users with `ensure: absent` in spec.users, on every member. */
import { fieldOf } from '../api/spec-users.ts';
import { type Failure, Retryable } from '../errors.ts';
import type { RefusedEntries } from '../mysql/members-interface.ts';
import type { Tenants } from '../mysql/tenants/tenants-interface.ts';
import { messageOf } from '../util/error-message.ts';
import type { Facts } from './facts/facts.ts';
import { accountsLockOn, describeWait } from './facts/locks-blocking-user-changes.ts';
import { isTakingOver } from './facts/write-blockers.ts';

export interface RemovedUsersResult {
  /** For each user that can still log in because its removal waits, a message by spec field. */
  readonly waits: RefusedEntries;
  /** True if a lock lets such a user log in again, which sends no event. */
  readonly again: boolean;
  readonly failures: readonly Failure[];
}

export const NO_REMOVED_USERS: RemovedUsersResult = { waits: {}, again: false, failures: [] };

/** Ends the sessions, except while the Mysql is paused. Failures are returned, and not thrown. */
export async function endRemovedUsers(
  { users, primary, online, readOnly, spec, foreign, observed: { access } }: Facts,
  port: Tenants | undefined,
  signal: AbortSignal,
): Promise<RemovedUsersResult> {
  if (!port || !users || !access || !primary?.member || !primary.report) return NO_REMOVED_USERS;
  if (isTakingOver(primary.report) || foreign.some(({ allowedWork }) => allowedWork === 'none'))
    return NO_REMOVED_USERS;
  // An entry without a request id may be meant for the Mysql from which a read-only copy has its data.
  const absent = users.wanted.users.filter(
    (user) => user.password === undefined && (!readOnly || users.wanted.drops?.[fieldOf('users', user)]),
  );
  if (absent.length === 0) return NO_REMOVED_USERS;
  const failures: Failure[] = [];
  const failed = (cause: unknown): never[] => {
    failures.push(new Retryable(`the sessions of removed users: ${messageOf(cause)}`, { cause }));
    return [];
  };
  const removed = await port
    .removedUsers(primary.member, access, { ...users.wanted, users: absent }, signal)
    .catch(failed);
  const names = removed.map(({ name }) => name);
  const members = spec.paused || names.length === 0 ? [] : online;
  await Promise.all(
    members.map(
      ({ member, report }) =>
        member && report && port.endSessionsOf(member, access, names, signal).catch(failed),
    ),
  );
  const lock = accountsLockOn(online);
  const isLocked = lock !== undefined;
  // Name the session that holds the lock. The status has one message for each entry of spec.users, so this
  // message replaces the one in which `userLocksOf` names that session.
  const cause = lock ? describeWait(lock) : 'the Mysql takes no changes now';
  const mustWait = isLocked || readOnly || spec.paused || primary.blocker;
  const waiting = removed.filter(({ canLogIn }) => canLogIn && mustWait);
  return {
    waits: Object.fromEntries(
      waiting.map((user) => [fieldOf('users', user), `${user.name} can still log in, because ${cause}`]),
    ),
    again: isLocked && !spec.paused && waiting.length > 0,
    failures,
  };
}

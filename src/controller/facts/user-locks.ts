/** The locks of applications that keep spec.databases or spec.users from being applied. */
import { fieldOf } from '../../api/users.ts';
import { ALL_ACCOUNTS, describeHolder, holderIn, howToRelease } from '../../mysql/activity/lock-holders.ts';
import type { Refused, WantedUsers } from '../../mysql/members.ts';
import type { MemberView } from './member-view.ts';

/** The least time between two tries. One that meets a new lock stalls its database for a second. */
const RETRY_PAUSE_MS = 10_000;

export interface UserLocks {
  /** True if the primary should get the command `setUsers` now. */
  readonly isDue: boolean;
  /** True if a lock holds up some of the work, or did so at the last try. */
  readonly isPostponed: boolean;
  /** For `WantedUsers.locked`. */
  readonly locked: readonly string[];
  /** For each field that waits for a known holder, a text that names the holder. */
  readonly waits: Refused;
}

/** Names the first holder of a lasting lock in this database on one of these members. */
function waitOn(members: readonly MemberView[], database: string): string | undefined {
  for (const { name, answer } of members) {
    const holder = holderIn(database, answer?.lastingLocks);
    if (holder)
      return `the change waits for ${describeHolder(holder)} on ${name}, which holds a lock, and is tried again. ${howToRelease(holder)}`;
  }
  return undefined;
}

export function userLocksOf(
  { databases, digest }: WantedUsers,
  primary: MemberView | undefined,
  online: readonly MemberView[],
  now: Date,
): UserLocks {
  const primaries = primary ? [primary] : [];
  const last = primary?.answer?.users;
  const isNew = last?.digest !== digest;
  const { databases: postponed = [], at = 0 } = (!isNew && last?.postponed) || {};
  // A drop does not wait for readers on a secondary, because they lose their database in any case.
  const waits = databases.flatMap(({ name, absent }) => {
    const wait = waitOn(absent ? primaries : [...primaries, ...online], name);
    return wait ? [{ name, wait }] : [];
  });
  const locked = waits.map(({ name }) => name);
  const forAccounts = (isNew || postponed.length > 0) && waitOn(primaries, ALL_ACCOUNTS);
  if (forAccounts) return { isDue: false, isPostponed: true, locked, waits: { 'spec.users': forAccounts } };
  const mayRetry = now.getTime() - at >= RETRY_PAUSE_MS && postponed.some((name) => !locked.includes(name));
  return {
    isDue: isNew || mayRetry,
    isPostponed: postponed.length > 0,
    locked,
    waits: Object.fromEntries(
      waits
        .filter(({ name }) => postponed.includes(name))
        .map((one) => [fieldOf('databases', one), one.wait]),
    ),
  };
}

/** Finds the locks, held by applications, that keep `spec.databases` or `spec.users` from being applied. */
import { fieldOf } from '../../api/spec-users.ts';
import {
  ALL_ACCOUNTS,
  describeHolder,
  holderIn,
  howToRelease,
  LONG_HELD_SECONDS,
  type LockHolder,
} from '../../mysql/activity/describe-lock-holders.ts';
import type { RefusedEntries, SetUsersResult, WantedUsers } from '../../mysql/members-interface.ts';
import { LOCK_TIMEOUT_SECONDS } from '../../mysql/sql/lock-timeouts.ts';
import type { MemberView } from './member-view.ts';

/**
 * The minimum time between two attempts to apply a change of `spec.databases` that a lock has postponed. An
 * attempt that runs into a new lock stalls that database for a second.
 */
const RETRY_PAUSE_MS = 10_000;

export interface UserLocks {
  /** True if the primary should get the command `setUsers` now. */
  readonly isDue: boolean;
  /**
   * True if an application's lock delays a change of `spec.databases` or `spec.users`, or did so at the last
   * attempt.
   */
  readonly isPostponed: boolean;
  /** The databases that must not be altered or dropped now, because a lock is or may be in the way. */
  readonly locked: readonly string[];
  /**
   * For each spec field whose change waits for a lock, a message that names the lock's holder, if that is
   * known.
   */
  readonly waits: RefusedEntries;
}

export interface MemberLock {
  readonly member: string;
  readonly holder: LockHolder;
}

function lockOn(members: readonly MemberView[], database: string, minSeconds = 0): MemberLock | undefined {
  for (const { name, report } of members) {
    const holder = holderIn(database, report?.lastingLocks, minSeconds);
    if (holder) return { member: name, holder };
  }
  return undefined;
}

/**
 * Returns a lock that blocks all account statements. A lock on a secondary counts too, because replication
 * would wait for it, and the agent would then kill its holder, which is usually a backup tool.
 */
export const accountsLockOn = (online: readonly MemberView[]): MemberLock | undefined =>
  lockOn(online, ALL_ACCOUNTS);

export const describeWait = ({ member, holder }: MemberLock): string =>
  `the change waits for ${describeHolder(holder)} on ${member}, which holds a lock, and is tried again. ${howToRelease(holder)}`;

/**
 * Returns the spec fields to name while a lock blocks all changes: the postponed entries and the new drop
 * requests. The digest does not reveal which other entry was edited, so without those the lists are named.
 */
function waitingFields(
  { databases, users, drops = {} }: WantedUsers,
  last: SetUsersResult | undefined,
  postponed: readonly string[],
): readonly string[] {
  const requested = Object.keys(drops).filter(
    (field) => drops[field] && drops[field] !== last?.drops?.[field],
  );
  if (postponed.length + requested.length > 0) return [...postponed, ...requested];
  if (databases.length === 0) return ['spec.users'];
  return [users.length === 0 ? 'spec.databases' : 'spec.databases or spec.users'];
}

export function userLocksOf(
  wanted: WantedUsers,
  primary: MemberView | undefined,
  online: readonly MemberView[],
  now: Date,
): UserLocks {
  const { databases, digest } = wanted;
  const last = primary?.report?.users;
  const isNew = last?.digest !== digest;
  const { fields: postponed = [], at = 0 } = (!isNew && last?.postponed) || {};
  const accountsLock = (isNew || postponed.length > 0) && accountsLockOn(online);
  if (accountsLock)
    return {
      isDue: false,
      isPostponed: true,
      locked: [],
      waits: Object.fromEntries(
        waitingFields(wanted, last, postponed).map((field) => [field, describeWait(accountsLock)]),
      ),
    };

  // Dropping a database is postponed only by a long-held lock on the primary, since readers on a secondary
  // lose the database anyway. Altering one is postponed by a lock on any member.
  const primaries = online.filter((view) => view === primary);
  const isUnknown = online.some(({ report }) => !report?.lastingLocks);
  const locked = databases.filter(({ name, absent }) =>
    absent ? lockOn(primaries, name, LOCK_TIMEOUT_SECONDS) : isUnknown || lockOn(online, name),
  );
  const waiting = locked.filter((database) => postponed.includes(fieldOf('databases', database)));
  const waits = waiting.flatMap((database) => {
    const lock = lockOn(database.absent ? primaries : online, database.name, LONG_HELD_SECONDS);
    return lock ? [[fieldOf('databases', database), describeWait(lock)]] : [];
  });
  return {
    isDue: isNew || (waiting.length < postponed.length && now.getTime() - at >= RETRY_PAUSE_MS),
    isPostponed: postponed.length > 0,
    locked: locked.map(({ name }) => name),
    waits: Object.fromEntries(waits),
  };
}

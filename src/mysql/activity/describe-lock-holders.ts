/** Defines the holders of locks, and describes them in status messages. */

/** A session, with its id as KILL takes it, or a prepared XA transaction, whose locks outlive its session. */
export type LockHolder = { readonly session: number; readonly user: string } | 'xa';

export interface HeldLock {
  /** The database that has the locked object, or `ALL_ACCOUNTS`. */
  readonly database: string;
  readonly holder: LockHolder;
  /** The lock's age in whole seconds, capped at `LONG_HELD_SECONDS`. An unknown age counts as that cap. */
  readonly seconds: number;
}

/**
 * The age from which a lock's holder is named in the status. The holders of younger locks change too fast to
 * be shown or killed.
 */
export const LONG_HELD_SECONDS = 10;

/** The placeholder in `HeldLock.database` for a lock that blocks all account management statements. */
export const ALL_ACCOUNTS = '';

export const describeHolder = (holder: LockHolder): string =>
  holder === 'xa' ? 'a prepared XA transaction' : `session ${holder.session} of ${holder.user}`;

/** A sentence, without its full stop, that tells an administrator how to release the holder's locks. */
export const howToRelease = (holder: LockHolder): string =>
  holder === 'xa'
    ? 'If XA RECOVER keeps listing it, end it as root with XA COMMIT or XA ROLLBACK'
    : `Let its client finish, or run KILL ${holder.session} on that member`;

/**
 * Returns the holder of a lock in this database that is at least `minSeconds` old, if there is one. The name
 * also matches in lower case, as the server lists it with lower_case_table_names.
 */
export const holderIn = (
  database: string,
  locks: readonly HeldLock[] = [],
  minSeconds = 0,
): LockHolder | undefined =>
  locks.find(
    (lock) => lock.seconds >= minSeconds && [database, database.toLowerCase()].includes(lock.database),
  )?.holder;

/** An idle session or prepared XA transaction that holds a lock for which other statements wait. */
export interface IdleHolder {
  readonly holder: LockHolder;
  /** A description of the locked object for messages, such as `table shop.orders`. */
  readonly object: string;
}

/** The holders of locks, and the words in which the status names them. */

/** A session, with its id as KILL takes it, or a prepared XA transaction, whose locks outlive its session. */
export type Holder = { readonly session: number; readonly user: string } | 'xa';

export interface HeldLock {
  /** The database that has the locked object, or `ALL_ACCOUNTS`. */
  readonly database: string;
  readonly holder: Holder;
  /** Its age in whole seconds, up to `LONG_HELD_SECONDS`. A lock whose age is unknown counts as that old. */
  readonly seconds: number;
}

/** A holder is worth naming after this time. Younger ones change too fast for the status or a KILL. */
export const LONG_HELD_SECONDS = 10;

/** Stands in place of a database for the locks that hold up every statement about accounts. */
export const ALL_ACCOUNTS = '';

export const describeHolder = (holder: Holder): string =>
  holder === 'xa' ? 'a prepared XA transaction' : `session ${holder.session} of ${holder.user}`;

/** A sentence, without its full stop, that tells an administrator how to release the holder's locks. */
export const howToRelease = (holder: Holder): string =>
  holder === 'xa'
    ? 'If XA RECOVER keeps listing it, end it as root with XA COMMIT or XA ROLLBACK'
    : `Let its client finish, or run KILL ${holder.session} on that member`;

/** The holder of a lock in this database. With lower_case_table_names, the server lists it in lower case. */
export const holderIn = (
  database: string,
  locks: readonly HeldLock[] = [],
  leastSeconds = 0,
): Holder | undefined =>
  locks.find(
    (lock) => lock.seconds >= leastSeconds && [database, database.toLowerCase()].includes(lock.database),
  )?.holder;

/** A holder that does nothing while statements queue behind it. */
export interface IdleHolder {
  readonly holder: Holder;
  /** What is locked, for a person, such as `table shop.orders`. */
  readonly object: string;
}

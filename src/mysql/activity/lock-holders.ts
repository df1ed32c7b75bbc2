/** The holders of locks, and the words in which the status names them. */

/** A session, with its id as KILL takes it, or a prepared XA transaction, whose locks outlive its session. */
export type Holder = { readonly session: number; readonly user: string } | 'xa';

export interface HeldLock {
  /** The database that has the locked object, or `ALL_ACCOUNTS`. */
  readonly database: string;
  readonly holder: Holder;
}

/** Stands in place of a database for the locks that hold up every statement about accounts. */
export const ALL_ACCOUNTS = '';

export const describeHolder = (holder: Holder): string =>
  holder === 'xa' ? 'a prepared XA transaction' : `session ${holder.session} of ${holder.user}`;

/** A sentence, without its full stop, that tells an administrator how to release the holder's locks. */
export const howToRelease = (holder: Holder): string =>
  holder === 'xa'
    ? 'As root, find it with XA RECOVER, and end it with XA COMMIT or XA ROLLBACK'
    : `Let its client finish, or run KILL ${holder.session} on that member`;

/** The holder of a lock in this database. With lower_case_table_names, the server lists it in lower case. */
export const holderIn = (database: string, locks: readonly HeldLock[] = []): Holder | undefined =>
  locks.find((lock) => lock.database === database || lock.database === database.toLowerCase())?.holder;

/** A holder that does nothing while statements queue behind it. */
export interface IdleHolder {
  readonly holder: Holder;
  /** What is locked, for a person, such as `table shop.orders`. */
  readonly object: string;
}

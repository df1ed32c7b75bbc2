/** Defines how a difference between a follower and its source is described. */

/** A table, account, setting or scheduled event that differs between a follower and its source. */
export interface Difference {
  readonly kind: 'table' | 'account' | 'setting' | 'event';
  /**
   * The name of what differs: `schema.table`, `user@host`, a server variable or `schema.event`. The text
   * comes from the source server.
   */
  readonly name: string;
  /**
   * Describes the difference and its remedy, without a final full stop. It never holds row data or a password
   * hash.
   */
  readonly detail: string;
  /** For an account: true if declaring it in spec.users resolves the difference at the promotion. */
  readonly isDeclarable?: boolean;
  /**
   * For an account: a hash of its privileges and limits on the source, so that accepting this difference does
   * not accept a later change. The hash is not published.
   */
  readonly version?: string;
}

/** Something in which a follower is not like its source. */
export interface Difference {
  readonly kind: 'table' | 'account' | 'setting' | 'event';
  /** `schema.table`, `user@host`, a server variable, or `schema.event`. It is the source's text. */
  readonly name: string;
  /** What differs and what cures it, without a full stop. Never a value of a row, or a password hash. */
  readonly detail: string;
  /** Of an account: an entry in spec.users settles it at the promotion. */
  readonly isDeclarable?: boolean;
  /** Of an account: changes with its rights and limits on the source, so that an acceptance covers no later change. It is not published. */
  readonly version?: string;
}

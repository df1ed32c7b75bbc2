/**
 * Tracks what the account of a user in `spec.users` should be able to do after the test's random edits and
 * SQL.
 */
import type { MysqlSpec } from '../../../../src/api/mysql.ts';
import { ACCESS, ACCESS_LEVELS, PRIVILEGES, type Privilege } from './probe.ts';
import { TROUBLES, type TroubleName } from './troubles.ts';

export type User = NonNullable<MysqlSpec['users']>[number];

/** A privilege at a level, as a GRANT statement has it: `SELECT ON orders.*`. */
export type Grant = `${string} ON ${string}`;

/**
 * A table that the test creates and drops at random. A grant on it in spec.users must wait until it exists.
 */
export const LATER = 'orders.later';
export const isOnLater = (grant: Grant): boolean => grant.endsWith(LATER);

/**
 * Returns the two grants that would allow this privilege on this table: on the table, and on its database.
 */
export const grantsFor = (privilege: Privilege, table: string): readonly Grant[] => [
  `${privilege} ON ${table}`,
  `${privilege} ON ${table.split('.')[0]}.*`,
];

function declaredBy(user: User): Set<Grant> {
  const at = (level: string, privileges: readonly string[]) =>
    privileges.map((privilege): Grant => `${privilege} ON ${level}`);
  return new Set([
    ...ACCESS_LEVELS.flatMap(
      (access) => user[access]?.flatMap((name) => at(`${name}.*`, ACCESS[access])) ?? [],
    ),
    ...(user.grants ?? []).flatMap(({ level, privileges }) =>
      at(level, privileges.includes('ALL') ? PRIVILEGES : privileges),
    ),
  ]);
}

export class Account {
  user: User;
  declared: Set<Grant>;
  /** The grants that the administrator has made by SQL. */
  readonly bySql = new Set<Grant>();
  /** The grants that the account has through its default role. */
  readonly byRole = new Set<Grant>();
  /** The declared grants that the administrator has revoked. */
  readonly revoked = new Set<Grant>();
  /**
   * The grants that the test accepts whether they work or not, such as one that was made by both SQL and
   * spec.users, and then removed from spec.users.
   */
  readonly optional = new Set<Grant>();
  /** The grants of spec.users that the operator cannot apply yet, because their table does not exist. */
  readonly waiting = new Set<Grant>();
  trouble: TroubleName | undefined;
  /** True while an account of the same name exists for a host from which no client connects. */
  hasOtherHost = false;
  /** The age of the password in days, which the test sets in `mysql.user`. */
  passwordDays = 0;
  /** The password that the connection Secret has had before the last rotation. */
  retiredPassword: string | undefined;
  /**
   * True while the operator cannot apply a change to this user, because the test holds LOCK INSTANCE FOR
   * BACKUP.
   */
  isPending = false;

  constructor(user: User) {
    this.user = user;
    this.declared = declaredBy(user);
  }

  get name(): string {
    return this.user.name;
  }

  get isTroubled(): boolean {
    return this.trouble !== undefined || this.passwordDays > 0 || this.revoked.size > 0;
  }

  /**
   * Updates the expected privileges after an edit of this user in spec.users. A grant that the administrator
   * has revoked by SQL is expected to stay revoked for as long as the spec lists it.
   */
  edit(user: User, hasLater: boolean): void {
    if (JSON.stringify(user) === JSON.stringify(this.user)) return;
    const declared = declaredBy(user);
    for (const grant of this.declared.difference(declared)) {
      this.waiting.delete(grant);
      this.revoked.delete(grant);
      if (this.bySql.delete(grant)) this.optional.add(grant);
    }
    for (const grant of declared.difference(this.declared))
      if (!hasLater && isOnLater(grant)) this.waiting.add(grant);
    [this.user, this.declared] = [user, declared];
  }

  /**
   * Updates the expected state of this account after a password rotation, which also recreates a dropped
   * account.
   */
  rotate(retiredPassword: string): void {
    this.retiredPassword = retiredPassword;
    this.passwordDays = 0;
    if (this.trouble && TROUBLES[this.trouble].endsWithRotation) this.trouble = undefined;
  }

  suffer(trouble: TroubleName): void {
    this.trouble = trouble;
    if (trouble !== 'dropped') return;
    for (const grants of [this.bySql, this.revoked, this.optional]) grants.clear();
  }

  grant(grant: Grant): void {
    // If the administrator revokes a grant of spec.users and grants it again by SQL, the operator may keep or
    // revoke it once the spec drops it, so the test accepts both.
    if (this.revoked.delete(grant)) this.optional.add(grant);
    else this.bySql.add(grant);
  }

  revoke(grant: Grant): void {
    this.bySql.delete(grant);
    this.optional.delete(grant);
    if (this.declared.has(grant)) this.revoked.add(grant);
  }
}

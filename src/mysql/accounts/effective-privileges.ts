/**
 * Tells whether a new session of an account can use a privilege, whichever grant provides it: one on the same
 * level, one on a wider level, or one to a role. It does no I/O.
 */
import { type Spelling, spell, wildcardRowsFor } from './level-spelling.ts';
import { holds, isDatabaseLevel, type PrivilegesByLevel, partsOf } from './privileges.ts';

/** The privileges that were granted directly to one account or role. */
export interface Grantee {
  readonly privileges: PrivilegesByLevel;
  /** The partial revokes: the global privileges that were revoked for single databases. */
  readonly restrictions: readonly { readonly Database: string; readonly Privileges: readonly string[] }[];
}

/** An account, followed by the roles that are active when it logs in. */
export type Grantees = readonly [account: Grantee, ...roles: Grantee[]];

/** True if the account can use the privilege on all of `level`, which is written as in the spec. */
export function canUse(grantees: Grantees, spelling: Spelling, level: string, privilege: string): boolean {
  if (!isDatabaseLevel(level) && anyHolds(grantees, spell(level, spelling), privilege)) return true;
  if (level === '*.*') return false;
  const database = `${partsOf(level)[0]}.*`;
  const isRestricted = ({ restrictions }: Grantee): boolean =>
    restrictions.some(
      ({ Database, Privileges }) =>
        `${Database}.*` === spell(database, spelling) && Privileges.includes(privilege),
    );
  if (grantees.some((one) => holds(one.privileges, '*.*', privilege) && !isRestricted(one))) return true;
  const rows = rowsThatMayApply(grantees, spelling, database);
  return rows.length > 0 && rows.every((row) => anyHolds(grantees, row, privilege));
}

const anyHolds = (grantees: Grantees, row: string, privilege: string): boolean =>
  grantees.some(({ privileges }) => holds(privileges, row, privilege));

/**
 * Returns the row of mysql.db that MySQL applies to a database, if any matches. MySQL applies only one, and
 * several are returned if it is not known which.
 */
function rowsThatMayApply(grantees: Grantees, spelling: Spelling, database: string): string[] {
  const own = spell(database, spelling);
  const exact = grantees.some(({ privileges }) => privileges.has(own)) ? [own] : [];
  const withWildcards = grantees.flatMap(({ privileges }) => wildcardRowsFor(database, privileges, spelling));
  // Without an active role, the row for exactly this database wins. The others have no documented order.
  if (grantees.length === 1) return exact.length > 0 ? exact : withWildcards;
  // With an active role, MySQL merges the rows that have the same name. A name without `_` and `%` wins, and
  // otherwise the first in byte order, even if another is more specific. This order was found by tests.
  return exact.length > 0 && !/[_%]/.test(own) ? exact : [...exact, ...withWildcards].sort().slice(0, 1);
}

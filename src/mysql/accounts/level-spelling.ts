/**
 * Converts a privilege level of the spec, such as `shop_prod.*`, to its spelling in the grant tables.
 *
 * A database name in mysql.db is a pattern, in which `_` and `%` are wildcards. To grant on just one
 * database, the operator escapes them: `shop\_prod.*`. With partial_revokes there are no wildcards, and the
 * name must not be escaped. So a name with an underscore has two spellings, the escaped one and the literal
 * one.
 */
import {
  escapeWildcards,
  isDatabaseLevel,
  matchesPattern,
  type PrivilegesByLevel,
  partsOf,
} from './privileges.ts';

/** The server's settings that decide how a level is written in its grant tables. */
export interface Spelling {
  /** True if partial_revokes is on, so that database names in grants are literal and must not be escaped. */
  readonly isLiteral: boolean;
  /** True if lower_case_table_names is set, so that the grant tables hold names in lower case. */
  readonly foldsCase: boolean;
}

/** Returns a level as it is written in the server's grant tables. */
export function spell(level: string, { isLiteral, foldsCase }: Spelling): string {
  const folded = foldsCase ? level.toLowerCase() : level;
  return isLiteral || !isDatabaseLevel(level) ? folded : escapeWildcards(folded);
}

/** True if the level is a database whose escaped name differs from its literal name. */
export const hasTwoSpellings = (level: string): boolean => isDatabaseLevel(level) && level.includes('_');

/**
 * Returns an account's rows of mysql.db that match the database of `level` through a wildcard, such as
 * `shop%.*` for `shop_prod.*`. The row for exactly that database is not among them.
 */
export function wildcardRowsFor(level: string, held: PrivilegesByLevel, spelling: Spelling): string[] {
  if (spelling.isLiteral || !isDatabaseLevel(level)) return [];
  const exact = spell(level, spelling);
  const [database] = partsOf(spell(level, { ...spelling, isLiteral: true }));
  return [...held.keys()].filter(
    (row) => row !== exact && isDatabaseLevel(row) && matchesPattern(partsOf(row)[0], database),
  );
}

/** Names MySQL's privileges, and converts between lists of grants and sets of privileges by level. */
import type { Grant } from '../members-interface.ts';

/**
 * An account's privileges by their level: `*.*`, `app.*` or `app.orders`. A database name is written as in
 * mysql.db, where it may be a pattern with wildcards.
 */
export type PrivilegesByLevel = ReadonlyMap<string, ReadonlySet<string>>;

/** The privileges that ALL stands for on a table (MySQL manual, "GRANT Statement"). */
export const ALL_ON_TABLE: readonly string[] = [
  'ALTER',
  'CREATE',
  'CREATE VIEW',
  'DELETE',
  'DROP',
  'INDEX',
  'INSERT',
  'REFERENCES',
  'SELECT',
  'SHOW VIEW',
  'TRIGGER',
  'UPDATE',
];

/** Splits a level into its database and its table. Either may be `*`. */
export function partsOf(level: string): readonly [database: string, table: string] {
  const dot = level.lastIndexOf('.');
  return [level.slice(0, dot), level.slice(dot + 1)];
}

export const isDatabaseLevel = (level: string): boolean => level.endsWith('.*') && level !== '*.*';
export const isTableLevel = (level: string): boolean => !level.endsWith('.*');

/**
 * Returns the grants with the names under which the grant tables list their privileges. ALL on a table is
 * expanded, and USAGE, which means no privilege, is left out. The reconciler has already expanded ALL on a
 * database.
 */
export const withNamedPrivileges = <Given extends Grant>(grants: readonly Given[]): Given[] =>
  grants.map((grant) => {
    const named = grant.privileges.flatMap((one) => (/^ALL( PRIVILEGES)?$/.test(one) ? ALL_ON_TABLE : one));
    return { ...grant, privileges: [...new Set(named)].filter((one) => one !== 'USAGE') };
  });

/** True if the grant tables list the privilege in exactly this row, such as `shop\_prod.*`. */
export const holds = (held: PrivilegesByLevel, row: string, privilege: string): boolean =>
  held.get(row)?.has(privilege) === true;

/** Returns a function that tells whether the grants include a privilege at exactly the given level. */
export const includedIn =
  (grants: readonly Grant[]) =>
  (level: string, privilege: string): boolean =>
    grants.some(({ on, privileges }) => on === level && privileges.includes(privilege));

/**
 * Returns the grants with only the privileges that pass the test. Grants that become empty are left out. It
 * uses a plain loop for speed, because it runs many times for each account in every reconcile.
 */
export function filterGrants<Given extends Grant>(
  grants: readonly Given[],
  test: (level: string, privilege: string) => boolean,
): Given[] {
  const passed: Given[] = [];
  for (const grant of grants) {
    const privileges = grant.privileges.filter((privilege) => test(grant.on, privilege));
    if (privileges.length > 0) passed.push({ ...grant, privileges });
  }
  return passed;
}

/** Returns the privileges of `grants` that `others` lack at the same level. */
export function grantsWithout<Given extends Grant>(
  grants: readonly Given[],
  others: readonly Grant[],
): Given[] {
  const isInOthers = includedIn(others);
  return filterGrants(grants, (level, privilege) => !isInOthers(level, privilege));
}

/** Escapes the wildcards `_` and `%`, so that a GRANT without partial_revokes matches only this database. */
export const escapeWildcards = (database: string): string =>
  database.replaceAll('_', '\\_').replaceAll('%', '\\%');

/** True if a pattern of the grant tables, with the wildcards of LIKE, matches a database name or address. */
export function matchesPattern(pattern: string, database: string): boolean {
  // `matched[n]` is true if the part of the pattern that was read so far matches the first n characters. A
  // regular expression is not used, because it could backtrack for minutes on a pattern with many `%`.
  let matched = Array.from({ length: database.length + 1 }, (_, length) => length === 0);
  for (const token of pattern.match(/\\?./gs) ?? []) {
    const before = matched;
    const shortest = before.indexOf(true);
    if (shortest < 0) return false;
    matched = before.map((_, length) =>
      token === '%'
        ? length >= shortest
        : before[length - 1] === true && (token === '_' || token.at(-1) === database[length - 1]),
    );
  }
  return matched[database.length] === true;
}

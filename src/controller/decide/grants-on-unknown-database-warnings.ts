/**
 * Warns about databases that an entry of spec.users refers to, but that are neither declared nor present on
 * the primary. The cause is often a typing error. It is only a warning, because the application or an import
 * may create the database later.
 */
import { fieldOf, grantedDatabasesOf, presentUsers } from '../../api/spec-users.ts';
import { abbreviateList } from '../../util/abbreviate-list.ts';
import type { Facts } from '../facts/facts.ts';

const MAX_NAMED = 5;

export function databaseWarnings({ spec, primary }: Facts): readonly string[] {
  const missing = primary?.report?.missingDatabases ?? [];
  const all = presentUsers({ spec }).flatMap((user) =>
    missing
      .filter((name) => grantedDatabasesOf(user).includes(name))
      .map((name) => `${name} in ${fieldOf('users', user)}`),
  );
  if (all.length === 0) return [];
  return [
    `A user refers to a database that is neither declared nor present: ${abbreviateList(all.slice(0, MAX_NAMED), all.length)}. Correct the name, or add it to spec.databases.`,
  ];
}

/** Writes grants as short texts, such as `SELECT, DELETE ON shop.*`, for tables of test cases. */
import type { PrivilegesByLevel } from '../../src/mysql/accounts/privileges.ts';
import type { Grant } from '../../src/mysql/members-interface.ts';

export const parseGrants = (texts: readonly string[] = []): Grant[] =>
  texts.map((text) => {
    const [privileges = '', on = ''] = text.split(' ON ');
    return { on, privileges: privileges.split(', ') };
  });

export const formatGrants = (grants: readonly Grant[]): string[] =>
  grants.map(({ on, privileges }) => `${privileges.join(', ')} ON ${on}`);

/** Returns the privileges of an account whose grant tables have one row for each text. */
export const rowsOf = (texts: readonly string[] = []): PrivilegesByLevel =>
  new Map(parseGrants(texts).map(({ on, privileges }) => [on, new Set(privileges)]));

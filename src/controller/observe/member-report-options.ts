/** Selects the optional parts of a member report that the spec makes necessary. */
import type { Mysql } from '../../api/mysql.ts';
import { grantedDatabasesOf, presentUsers } from '../../api/spec-users.ts';
import type { ReportOptions } from '../../mysql/members-interface.ts';

export function reportOptionsFor({ spec }: Mysql): ReportOptions {
  const declared = new Set(spec.databases?.map(({ name }) => name));
  const granted = new Set(presentUsers({ spec }).flatMap(grantedDatabasesOf));
  return {
    withPoolerSetup: !!spec.pooler,
    expectedDatabases: [...granted.difference(declared)],
    declaredUsers: spec.users?.map(({ name }) => name) ?? [],
  };
}

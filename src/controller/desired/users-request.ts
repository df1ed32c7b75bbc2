/** Builds the request for spec.databases and spec.users from the live Secrets. */
import type { Secret } from 'kubernetes-types/core/v1.d.ts';
import type { Live } from '../../api/kubernetes-object.ts';
import type { Mysql } from '../../api/mysql.ts';
import type { GivenPassword } from '../../api/spec-users.ts';
import type { MemberReport } from '../../mysql/members-interface.ts';
import { secretHasValues, suppliedPasswordEntries } from './credentials-secret.ts';
import { isLeftOver, isOurs } from './owner-references.ts';
import { type RequestedUsers, requestedUsers } from './users.ts';

export interface UserSources {
  readonly mysql: Mysql;
  readonly children: { readonly secret: Live<Secret> | undefined };
  /** The users' connection Secrets, by name. */
  readonly bindings: Readonly<Record<string, Live<Secret>>>;
  /** The passwords of the users that have a `passwordSecret`, by user name. */
  readonly passwords?: Readonly<Record<string, GivenPassword>> | undefined;
  readonly reports: readonly MemberReport[];
}

/** Returns the request. Undefined if there are no databases or users to manage, or a password is missing. */
export function usersRequestOf({
  mysql,
  children,
  bindings,
  passwords = {},
  reports,
}: UserSources): RequestedUsers | undefined {
  const { users = [], databases = [] } = mysql.spec;
  // Without declared users, the primary reports a checksum only while a former user has copied privileges. An
  // empty request is then needed, so that those are revoked with their originals.
  const hasAccountsToWatch = reports.some((report) => report.answered && report.accountsChecksum);
  if (users.length + databases.length === 0 && !hasAccountsToWatch) return undefined;
  if (!secretHasValues(children.secret, suppliedPasswordEntries(passwords))) return undefined;
  const isTaken = (name: string) => {
    const live = bindings[name];
    return live !== undefined && !isOurs(mysql, live) && !isLeftOver(mysql, live);
  };
  return requestedUsers(mysql, children.secret, isTaken);
}

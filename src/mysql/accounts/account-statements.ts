/**
 * Builds and runs the SQL statements that change an existing account. Status messages quote the same
 * statements, so that an administrator can run them.
 */
import type { Grant } from '../members-interface.ts';
import type { Sql } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import { partsOf } from './privileges.ts';

/**
 * One change of an existing account. The level of a grant is written as in the grant tables, with any
 * escapes.
 */
export type AccountStep =
  | { readonly do: 'setLimit'; readonly connections: number }
  | { readonly do: 'grant' | 'revoke'; readonly grant: Grant }
  | { readonly do: 'unlock' };

export const accountOf = (user: string): string => `${quoteText(user)}@'%'`;

const clauseOf = ({ privileges, on }: Grant): string =>
  `${privileges.join(', ')} ON ${partsOf(on)
    .map((part) => (part === '*' ? part : quoteName(part)))
    .join('.')}`;

export function statementFor(user: string, step: AccountStep): string {
  switch (step.do) {
    case 'setLimit':
      return `ALTER USER ${accountOf(user)} WITH MAX_USER_CONNECTIONS ${Number(step.connections)}`;
    case 'grant':
      return `GRANT ${clauseOf(step.grant)} TO ${accountOf(user)}`;
    case 'revoke':
      return `REVOKE ${clauseOf(step.grant)} FROM ${accountOf(user)}`;
    case 'unlock':
      return `ALTER USER ${accountOf(user)} ACCOUNT UNLOCK`;
  }
}

export async function runStep(server: Sql, user: string, step: AccountStep): Promise<void> {
  await server.results(statementFor(user, step));
}

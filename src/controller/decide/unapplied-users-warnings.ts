/**
 * Warns that spec.users and spec.databases wait for the Mysql to accept writes. A connection Secret is
 * created before its account, so it would otherwise look usable.
 */
import type { Facts } from '../facts/facts.ts';

export const unappliedUsersWarnings = ({ users, primary, readOnly }: Facts): readonly string[] =>
  users && !users.areSet && readOnly && primary?.report
    ? [
        'spec.users and spec.databases are applied once the Mysql accepts writes. Until then, a new connection Secret may not log in.',
      ]
    : [];

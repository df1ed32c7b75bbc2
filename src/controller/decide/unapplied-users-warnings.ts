/**
 * Warns that spec.users and spec.databases wait for the Mysql to accept writes. A connection Secret is
 * created before its account, so it would otherwise look usable.
 */
import type { Facts } from '../facts/facts.ts';
import { hasUntriedEntries } from '../facts/user-sync-state.ts';

export const unappliedUsersWarnings = (facts: Facts): readonly string[] =>
  hasUntriedEntries(facts) && facts.readOnly && facts.primary?.report
    ? [
        'spec.users and spec.databases are applied once the Mysql accepts writes. Until then, a new connection Secret may not log in.',
      ]
    : [];

/** Reads the server state that the tenant planner needs: owners, accounts, databases and stored objects. */

import { readIncarnations } from '../accounts/database-incarnations.ts';
import {
  type GrantChange,
  readCrossDatabaseReferences,
} from '../accounts/definer-cross-database-references.ts';
import { readLiveAccounts } from '../accounts/read-live-accounts.ts';
import { readStoredObjects, type StoredObjects } from '../accounts/stored-objects-and-definers.ts';
import { readAccounts, readOwners } from '../accounts/tenant-owners-table.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { countSessions } from './count-and-kill-sessions.ts';
import type { PlannedAccount, ServerState } from './plan-types.ts';
import type { TenantRequest, WantedTenants } from './tenants-interface.ts';

export async function readState(
  session: MemberSession,
  group: string,
  wanted: WantedTenants,
): Promise<ServerState> {
  const owners = await readOwners(session);
  const live = await readAccounts(session, owners);
  const sessions = wanted.maxConnections === undefined ? undefined : await countSessions(session);
  const accounts = live.map((account): PlannedAccount => {
    const one = { ...account, sessions: sessions?.get(account.name) ?? 0 };
    if (!one.record || one.record.group === group) return one;
    return { ...one, copy: one.record.fingerprint === one.fingerprint ? 'exact' : 'outdated' };
  });
  // Add the accounts that exist only as records. A follower replicates the owners table, but not the
  // accounts.
  const existing = new Set(live.flatMap(({ name, record }) => (record ? name : [])));
  for (const { name, namespace, record } of owners)
    if (record && record.group !== group && !existing.has(name))
      accounts.push({ name, namespace, isLocked: true, databases: record.databases, copy: 'outdated' });
  const stored = await readStoredObjects(session);
  return {
    owners,
    accounts,
    live: await readLiveAccounts(
      session.server,
      live.flatMap(({ name, namespace }) => (namespace ? name : [])),
    ),
    databases: (await session.server.rows('SHOW DATABASES')).map((row) => String(row.Database)),
    incarnations: await readIncarnations(session),
    stored,
    mentions: await readCrossDatabaseReferences(session.server, grantChanges(wanted, accounts, stored)),
  };
}

/**
 * Each definer's grants before and after the requests. An account that no request lists is left out, because
 * it is only locked and keeps its grants.
 */
function grantChanges(
  { requests }: WantedTenants,
  accounts: readonly PlannedAccount[],
  stored: readonly StoredObjects[],
): GrantChange[] {
  const byDefiner = Map.groupBy(stored, ({ definer }) => definer);
  const byNamespace = Map.groupBy(requests, ({ namespace }) => namespace);
  return accounts.flatMap(({ name, namespace = '', databases = [] }) => {
    const defined = byDefiner.get(`${name}@%`);
    if (!defined) return [];
    const own = byNamespace.get(namespace) ?? [];
    const userIn = ({ users }: TenantRequest) => users.find((one) => one.name === name && one.password);
    if (!own.some((one) => userIn(one) || one.untouched.includes(name))) return [];
    const after = databases.flatMap(({ database, grants }) => {
      const [request, rival] = own.filter((one) => one.database === database);
      // Only the plan decides which of two objects gets the database, so assume that the account loses all
      // grants on it.
      if (!request || rival) return [];
      return request.untouched.includes(name) ? grants : (userIn(request)?.grants ?? []);
    });
    return { defined, before: databases.flatMap(({ grants }) => grants), after };
  });
}

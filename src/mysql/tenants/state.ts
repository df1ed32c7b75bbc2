/** Reads what a plan is made from. */
import { readStoredObjects } from '../accounts/definers.ts';
import { readAccounts, readOwners } from '../accounts/owners.ts';
import type { MemberSession } from '../sql/member.ts';
import type { PlannedAccount, ServerState } from './model.ts';
import type { WantedTenants } from './port.ts';
import { countSessions } from './sessions.ts';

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
  // a follower replicates the records, but not the accounts
  const existing = new Set(live.flatMap(({ name, record }) => (record ? name : [])));
  for (const { name, namespace, record } of owners)
    if (record && record.group !== group && !existing.has(name))
      accounts.push({ name, namespace, isLocked: true, databases: record.databases, copy: 'outdated' });
  return {
    owners,
    accounts,
    databases: (await session.server.rows('SHOW DATABASES')).map((row) => String(row.Database)),
    stored: await readStoredObjects(session),
  };
}

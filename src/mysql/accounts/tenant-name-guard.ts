/**
 * Prevents spec.users and spec.databases from taking over a tenant's account or database. After a takeover,
 * the tenant would still have its password for the account and its access to the database.
 */

import type { WantedUsers } from '../members.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import {
  FORMER_OWNER,
  type Owner,
  ownerKey,
  ownersByKey,
  readAccounts,
  readOwners,
  writeOwner,
} from './tenant-owners-table.ts';

/**
 * Runs `work` on a database or user, unless the name belongs to a tenant. Both the guard and `work` return
 * the reason if they refuse. Work that `drops` is also allowed on a name that its tenant has abandoned, and
 * frees that name.
 */
export type TenantNameGuard = (
  kind: Owner['kind'],
  name: string,
  drops: boolean,
  work: () => Promise<string | undefined>,
) => Promise<string | undefined>;

/**
 * Creates the guard for the current tenants. It first drops the accounts of former tenants that are left over
 * from a follower's seed, if spec.users now lists their names.
 */
export async function guardOfTenants(
  session: MemberSession,
  { users, inUse = [] }: WantedUsers,
): Promise<TenantNameGuard> {
  const rows = await readOwners(session);
  const owners = ownersByKey(rows);
  const accounts =
    owners.size > 0 ? (await readAccounts(session, rows)).filter(({ namespace }) => namespace) : [];
  for (const { name, namespace } of accounts)
    if (namespace === FORMER_OWNER && users.some((user) => user.name === name))
      await session.server.query(`DROP USER IF EXISTS ${quoteText(name)}@'%'`);
  return async (kind, name, drops, work) => {
    const owner = owners.get(ownerKey(kind, name));
    if (!owner?.namespace) return work();
    const using = accounts.filter((one) =>
      kind === 'user' ? one.name === name : one.databases?.some(({ database }) => database === name),
    );
    const isAbandoned =
      owner.name === name && !inUse.includes(ownerKey(kind, name)) && using.every(({ isLocked }) => isLocked);
    if (!(drops && isAbandoned))
      return `it belongs to a MysqlDatabase in the namespace ${owner.namespace}: ${drops ? 'delete that object' : 'choose another name'}`;
    const why = await work();
    if (!why) await writeOwner(session, { kind, name, namespace: '' });
    return why;
  };
}

/**
 * Prevents spec.users and spec.databases from taking over a tenant's account or database. After a takeover,
 * the tenant would still have its password for the account and its access to the database.
 */

import type { WantedUsers } from '../members-interface.ts';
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
 * Runs `work`, a change of a database or user, unless that name belongs to a tenant (a MysqlDatabase).
 * Returns undefined on success, or the reason why the guard or `work` refused. If `drops` is true, `work`
 * also runs for a tenant's name that no MysqlDatabase uses any more, and the name is then freed.
 */
export type TenantNameGuard = (
  kind: Owner['kind'],
  name: string,
  drops: boolean,
  work: () => Promise<string | undefined>,
) => Promise<string | undefined>;

/**
 * Returns a guard that refuses changes to the databases and users of tenants (MysqlDatabases).
 *
 * It first drops each leftover account of a tenant whose name spec.users now lists. A follower has such an
 * account if it copied the account from its source, and the source has dropped it since.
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

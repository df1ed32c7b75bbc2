/** Keeps spec.users and spec.databases from what a tenant has. It would keep its password for that account, and its access to that database. */

import type { WantedUsers } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import {
  FORMER_OWNER,
  type Owner,
  ownerKey,
  ownersByKey,
  readAccounts,
  readOwners,
  writeOwner,
} from './owners.ts';

/** Each resolves with why the work was not done. It may drop what a tenant has abandoned, and then the name is free. */
export type Guard = (
  kind: Owner['kind'],
  name: string,
  drops: boolean,
  work: () => Promise<string | undefined>,
) => Promise<string | undefined>;

/** Also drops the tenants' accounts that are left from a seed, where the spec has their names now. */
export async function guardOfTenants(
  session: MemberSession,
  { users, inUse = [] }: WantedUsers,
): Promise<Guard> {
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

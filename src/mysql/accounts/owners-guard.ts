/** Keeps spec.users and spec.databases from what a tenant has. It would keep its password for that account, and its access to that database. */
import { fieldOf } from '../../api/users.ts';
import type { Refused } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { type Owner, ownerKey, ownersByKey, readAccounts, readOwners, writeOwner } from './owners.ts';

/** Resolves with why the work was not done. It may drop what a tenant has abandoned, and then the name is free. */
export type Guard = (
  kind: Owner['kind'],
  name: string,
  drops: boolean,
  work: () => Promise<void>,
) => Promise<string | undefined>;

const NOT_DROPPED = 'to drop it, delete that object, and set ensure to present and then to absent again';

/** `before`: what the last order was refused. A drop stays refused, or deleting the object would lose the data. */
export async function guardOfTenants(session: MemberSession, before: Refused = {}): Promise<Guard> {
  const owners = ownersByKey(await readOwners(session));
  const accounts = owners.size > 0 ? (await readAccounts(session)).filter(({ namespace }) => namespace) : [];
  return async (kind, name, drops, work) => {
    const owner = owners.get(ownerKey(kind, name));
    const using = accounts.filter(
      (one) => (kind === 'user' ? one.name : one.database) === (owner?.name ?? name),
    );
    const namespace = owner?.namespace || (kind === 'user' && using[0]?.namespace);
    const isAbandoned = using.every(({ isLocked }) => isLocked) && (owner?.name ?? name) === name;
    const wasRefused = before[fieldOf(`${kind}s`, { name })]?.endsWith(NOT_DROPPED);
    if (namespace && (wasRefused || !(drops && isAbandoned)))
      return `it belongs to a MysqlDatabase in the namespace ${namespace}: ${drops ? NOT_DROPPED : 'choose another name'}`;
    await work();
    if (namespace) await writeOwner(session, { kind, name, namespace: '' });
    return undefined;
  };
}

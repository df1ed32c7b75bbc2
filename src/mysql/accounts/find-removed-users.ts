/**
 * Finds the users of spec.users whose sessions must end because of `ensure: absent`. MySQL keeps a session
 * open when its account is locked or dropped.
 */
import { fieldOf } from '../../api/spec-users.ts';
import type { WantedUsers } from '../members-interface.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { readAppliedUsers } from './applied-users-record.ts';
import { readDeclaredAccounts } from './declared-accounts.ts';
import { DatabaseDrops } from './drop-ensure-absent-databases.ts';
import { ownerKey, ownersByKey, readOwners } from './tenant-owners-table.ts';

export interface RemovedUser {
  readonly name: string;
  /** True if the account still accepts logins, because the operator has not locked or dropped it yet. */
  readonly canLogIn: boolean;
}

/**
 * Returns the users with `ensure: absent` that `setUsers` has locked or dropped, or is going to. It only
 * reads, so it works during a backup lock. A name that also has an account for another host is left out,
 * because the server does not show to which of them a session belongs.
 */
export async function findRemovedUsers(session: MemberSession, wanted: WantedUsers): Promise<RemovedUser[]> {
  const { server, dialect } = session;
  const absent = wanted.users.filter(({ password }) => password === undefined);
  if (absent.length === 0 || !dialect.users) return [];
  const handled = (await readAppliedUsers(session))?.drops;
  const isFresh = (field: string) =>
    Boolean(wanted.drops?.[field] && wanted.drops[field] !== handled?.[field]);
  const drops = new DatabaseDrops(session, wanted, async () => undefined);
  await drops.predictRefusals(isFresh);
  const owners = ownersByKey(await readOwners(session));
  const declared = await readDeclaredAccounts(session, { ...wanted, users: absent });
  const records = new Map(declared.accounts.map(({ user, given }) => [user.name, given]));
  const accounts = await server.rows(
    `SELECT User AS name, Host AS host, account_locked AS locked FROM mysql.user WHERE User IN (${absent.map(({ name }) => quoteText(name))})`,
  );
  return absent.flatMap(({ name }) => {
    const own = accounts.filter((one) => String(one.name) === name);
    if (own.length === 0) return { name, canLogIn: false };
    if (own.some(({ host }) => String(host) !== '%') || owners.get(ownerKey('user', name))?.namespace)
      return [];
    const field = fieldOf('users', { name });
    const given = records.get(name);
    const isKept = wanted.drops?.[field] && drops.keptAmong(given?.grants);
    const canLogIn = own[0]?.locked !== 'Y';
    const isDue = !isKept && (isFresh(field) || given?.digest !== undefined);
    return isDue || (given?.locked && !canLogIn) ? { name, canLogIn } : [];
  });
}

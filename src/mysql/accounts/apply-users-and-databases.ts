/** Applies spec.databases and spec.users on the primary, and records what was refused or dropped. */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { fieldOf } from '../../api/spec-users.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/error-message.ts';
import type { WantedDatabase, WantedUsers } from '../members-interface.ts';
import { isLockTimeout, serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { readAccountsChecksum } from './accounts-checksum.ts';
import {
  type AppliedUser,
  readAppliedOptions,
  readAppliedUsers,
  storedDigests,
} from './applied-users-record.ts';
import {
  applyGrants,
  applyPassword,
  dropUser,
  keepDefinerGrants,
  lockIfDeclared,
  mergeAttribute,
  type PasswordCheck,
  RETRY_ADVICE,
} from './apply-user-account.ts';
import { alterIfDifferent, charsetClausesOf, createIfMissing, DatabaseLocked } from './database-ddl.ts';
import { type DeclaredAccount, grantsDigestOf, readDeclaredAccounts } from './declared-accounts.ts';
import { DatabaseDrops } from './drop-ensure-absent-databases.ts';
import { guardOfTenants, type TenantNameGuard } from './prevent-takeover-of-tenant-names.ts';
import { definedBy, readStoredObjects } from './stored-objects-and-definers.ts';

/**
 * The maximum number of bytes that the server may send to a session that sets up users. It is high because
 * that session reads all accounts and grants.
 */
export const ACCOUNTS_REPLY_LIMIT_BYTES: number = 8 * 1024 * 1024;

const OLD_REQUEST =
  'it is not dropped, because its ensure: absent was already handled once, or was in the spec before this Mysql had its data';
const DATABASE_IN_USE =
  'the change waits for a moment without open transactions in that database, and is tried again';
const TABLE_LOCKED =
  'the change was blocked by a lock, for example by DDL on a table in its grants, and is tried again';

export async function setUsers(
  session: MemberSession,
  wanted: WantedUsers,
  admits: PasswordCheck,
): Promise<void> {
  const { server, dialect } = session;
  if (!dialect.users) {
    throw new Permanent(
      `spec.users and spec.databases need MySQL 8.0.21 or later, and this is ${session.version}: create them by SQL`,
    );
  }
  const refused: Record<string, string> = {};
  const before = await readAppliedUsers(session);
  const digests = storedDigests(wanted);
  const guard = await guardOfTenants(session, wanted);
  const record = (users: object, more = {}) =>
    mergeAttribute(session, quoteText(OPERATOR_USER), { users, ...more });
  const set = async (kind: Kind, name: string, work: Work) => {
    const why = await guard(kind, name, false, work).catch(asRefusal);
    if (why) refused[fieldOf(`${kind}s`, { name })] = why;
  };
  /**
   * Runs `handle` for a spec entry with `ensure: absent`, and records any refusal. `isFresh` is true only the
   * first time that a drop request is handled, because its id is stored afterwards.
   */
  const drop = async (field: string, handle: (isFresh: boolean) => ReturnType<Work>) => {
    const id = wanted.drops?.[field];
    const isFresh = Boolean(id && id !== before?.drops?.[field]);
    const why = await handle(isFresh).catch(asRefusal);
    if (why) refused[field] = why;
    if (isFresh) await record({ drops: { [field]: id } });
  };
  const guarded: TenantNameGuard = (...request) => guard(...request).catch(asRefusal);
  const drops = new DatabaseDrops(session, wanted, guarded);
  await drops.recordEarlierDrops(before);
  const applied = await readAppliedOptions(session);
  const setDatabase = async (database: WantedDatabase): Promise<void> => {
    const { name, absent } = database;
    if (absent)
      return drop(fieldOf('databases', database), (isFresh) => drops.handleRequest(database, isFresh));
    await set('database', name, async () => {
      const options = charsetClausesOf(database);
      await createIfMissing(session, name, options);
      // Alter the database only if the spec's character set or collation has changed since it was last
      // applied. An application may alter its own database, and that must not be reverted.
      if (options === (applied.get(name) ?? '')) return;
      await alterIfDifferent(session, database, wanted.locked?.includes(name) ?? false);
      applied.set(name, options);
    });
  };
  const postponed: string[] = [];
  /**
   * Returns an error handler that postpones an entry that is blocked by a lock, so that the other entries
   * proceed.
   */
  const postponing = (field: string, why: string) => (error: unknown) => {
    if (!(error instanceof DatabaseLocked || isLockTimeout(error))) throw error;
    postponed.push(field);
    refused[field] = why;
  };
  for (const database of wanted.databases)
    await setDatabase(database).catch(postponing(fieldOf('databases', database), DATABASE_IN_USE));
  const tried = await readAccountsChecksum(
    server,
    wanted.users.map(({ name }) => name),
  );
  const { accounts } = await readDeclaredAccounts(session, wanted);
  const stored = await readStoredObjects(session);
  /** Applies a present user, and returns what its account then has. */
  const setUser = async (account: DeclaredAccount): Promise<AppliedUser | undefined> => {
    const { user, live, applied, due } = account;
    const { name } = user;
    const field = fieldOf('users', user);
    await set('user', name, async () =>
      due.password ? applyPassword(session, account, wanted, admits) : undefined,
    ).catch(postponing(field, TABLE_LOCKED));
    const hasPassword = !(field in refused);
    if (!hasPassword && !(applied && live)) return applied;
    let result: AppliedUser = {
      ...applied,
      name,
      ...(hasPassword && { password: wanted.passwordDigests?.[name] }),
    };
    // An account that an administrator has dropped returns only with a new password.
    if (!live && !due.password) return result;
    // Trouble with the grants has its own field, because the reconciler withholds the password of a refused
    // user from its connection Secret.
    const grantsField = `${field}.grants`;
    const { kept, why } = await keepDefinerGrants(session, account, definedBy(name, stored));
    const errors = await applyGrants(session, account, kept, { hasPassword, keyId: wanted.keyId }).then(
      ({ pending, errors: failed }) => {
        result = { ...result, grants: grantsDigestOf(user), limit: user.maxConnections, pending };
        return failed;
      },
      (error: unknown) => [error],
    );
    const reasons = new Set(
      [why ?? [], errors.filter((error) => !isLockTimeout(error)).map(asRefusal)].flat(),
    );
    if (reasons.size > 0) refused[grantsField] = [...reasons].join('; ');
    if (errors.some(isLockTimeout)) postponing(grantsField, TABLE_LOCKED)(errors.find(isLockTimeout));
    return result;
  };
  const users: (AppliedUser | undefined)[] = [];
  for (const account of accounts) {
    const { user, given } = account;
    const { name, password } = user;
    // If a rollback has brought back an old request to drop a database, the request to drop its user is most
    // likely old too.
    const kept = wanted.drops?.[fieldOf('users', user)] && drops.keptAmong(given?.grants);
    if (kept) {
      refused[fieldOf('users', user)] =
        `it stays as it is while the drop of its database ${kept} is refused. To keep it, remove ensure: absent`;
    } else if (password === undefined) {
      await guard('user', name, false, () => lockIfDeclared(session, account));
      await drop(fieldOf('users', user), async (isFresh) => {
        const why = isFresh
          ? await guarded('user', name, true, () => dropUser(session, account, definedBy(name, stored)))
          : given && OLD_REQUEST;
        return why && `${why}. ${RETRY_ADVICE}`;
      });
    } else users.push(await setUser(account));
  }
  await record(
    {
      ...digests,
      refused: { ...removed(before?.refused), ...refused },
      ...(before?.drops && { drops: removed(before.drops, wanted.drops) }),
      postponed: postponed.length > 0 ? { fields: postponed, at: Date.now() } : null,
    },
    {
      databaseOptions: [...applied].filter(([name]) => wanted.databases.some((one) => one.name === name)),
      accounts: {
        digest: digests.digest,
        mysql: wanted.mysql,
        keyId: wanted.keyId,
        tried,
        users: users.filter((one) => one !== undefined),
      },
    },
  );
}

type Kind = Parameters<TenantNameGuard>[0];
type Work = Parameters<TenantNameGuard>[3];

/**
 * Returns an attribute patch that deletes the keys of `before` that are not in `kept`. The server merges
 * attributes, and null removes a key.
 */
const removed = (before: object = {}, kept: object = {}): object =>
  Object.fromEntries(Object.keys(before).flatMap((key) => (key in kept ? [] : [[key, null]])));

export function asRefusal(error: unknown): string {
  const code = serverError(error);
  if (code === undefined || TRANSIENT_ERRORS.has(code)) throw error;
  return messageOf(error);
}

/**
 * The server errors that are worth a retry because the spec is not at fault: too many connections, a
 * shutdown, a read-only server, lock timeouts and deadlocks, and a commit that the group rejects (MySQL
 * manual, server error reference).
 */
export const TRANSIENT_ERRORS: ReadonlySet<number> = new Set([
  1040, 1053, 1205, 1213, 1290, 1792, 1836, 3100, 3101,
]);

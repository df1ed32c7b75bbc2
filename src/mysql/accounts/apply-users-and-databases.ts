/** Applies spec.databases and spec.users on the primary, and records what was refused or dropped. */
import { OPERATOR_USER } from '../../api/operator-account-names.ts';
import { fieldOf } from '../../api/spec-users.ts';
import { Permanent } from '../../errors.ts';
import type { WantedDatabase, WantedUsers } from '../members-interface.ts';
import { isLockTimeout } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { readDeclaredChecksum } from './accounts-checksum.ts';
import {
  type AppliedUser,
  readAppliedOptions,
  readAppliedUsers,
  storedDigests,
} from './applied-users-record.ts';
import { applyPresentUser, TABLE_LOCKED } from './apply-present-user.ts';
import {
  dropUser,
  lockIfDeclared,
  mergeAttribute,
  type PasswordCheck,
  RETRY_ADVICE,
} from './apply-user-account.ts';
import { alterIfDifferent, charsetClausesOf, createIfMissing } from './database-ddl.ts';
import { readDeclaredAccounts } from './declared-accounts.ts';
import { DatabaseDrops } from './drop-ensure-absent-databases.ts';
import { endCopies, findEndedCopies } from './end-copies-of-former-users.ts';
import { guardOfTenants, type TenantNameGuard } from './prevent-takeover-of-tenant-names.ts';
import { asRefusal, Refusals } from './refusals.ts';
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
  const refusals = new Refusals();
  const before = await readAppliedUsers(session);
  const digests = storedDigests(wanted);
  const guard = await guardOfTenants(session, wanted);
  const record = (users: object, more = {}) =>
    mergeAttribute(session, quoteText(OPERATOR_USER), { users, ...more });
  /**
   * Runs `handle` for a spec entry with `ensure: absent`, and records any refusal. Each such entry has a
   * request id, which is stored on the server once it is handled. `isFresh` is true only before that, so that
   * an entry drops at most once.
   */
  const drop = async (field: string, handle: (isFresh: boolean) => ReturnType<Work>) => {
    const id = wanted.drops?.[field];
    const isFresh = Boolean(id && id !== before?.drops?.[field]);
    refusals.add(field, await handle(isFresh).catch(asRefusal));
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
    const why = await guarded('database', name, false, async () => {
      const options = charsetClausesOf(database);
      await createIfMissing(session, name, options);
      // Alter the database only if the spec's character set or collation has changed since it was last
      // applied. An application may alter its own database, and that must not be reverted.
      if (options === (applied.get(name) ?? '')) return;
      await alterIfDifferent(session, database, wanted.locked?.includes(name) ?? false);
      applied.set(name, options);
    });
    refusals.add(fieldOf('databases', database), why);
  };
  for (const database of wanted.databases)
    await setDatabase(database).catch((error: unknown) =>
      refusals.postpone(fieldOf('databases', database), DATABASE_IN_USE, error),
    );
  const tried = await readDeclaredChecksum(
    server,
    wanted.users.map(({ name }) => name),
  );
  await endCopiesOfFormerUsers(session, wanted, refusals);
  const { accounts } = await readDeclaredAccounts(session, wanted);
  const stored = await readStoredObjects(session);
  const run = { session, wanted, admits, guarded, stored, refusals };
  const users: (AppliedUser | undefined)[] = [];
  for (const account of accounts) {
    const { user, given } = account;
    const { name, password } = user;
    // A user is not dropped while the drop of one of its databases is refused as possibly outdated. Both
    // entries have then most likely come back with a rollback of the manifest.
    const kept = wanted.drops?.[fieldOf('users', user)] && drops.keptAmong(given?.grants);
    if (kept) {
      refusals.add(
        fieldOf('users', user),
        `it stays as it is while the drop of its database ${kept} is refused. To keep it, remove ensure: absent`,
      );
    } else if (password === undefined) {
      await guard('user', name, false, () => lockIfDeclared(session, account));
      await drop(fieldOf('users', user), async (isFresh) => {
        const why = isFresh
          ? await guarded('user', name, true, () => dropUser(session, account, definedBy(name, stored)))
          : given && OLD_REQUEST;
        return why && `${why}. ${RETRY_ADVICE}`;
      });
    } else users.push(await applyPresentUser(run, account));
  }
  const { byField: refused, postponed } = refusals;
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

/**
 * Revokes the former users' copies whose originals are gone. A failure for one user stops no other change.
 */
async function endCopiesOfFormerUsers(
  session: MemberSession,
  wanted: WantedUsers,
  refusals: Refusals,
): Promise<void> {
  for (const ended of await findEndedCopies(session, wanted)) {
    const field = `${fieldOf('users', ended)}.grants`;
    await endCopies(session, ended).catch((error: unknown) =>
      isLockTimeout(error)
        ? refusals.postpone(field, TABLE_LOCKED, error)
        : refusals.add(field, asRefusal(error)),
    );
  }
}

type Work = Parameters<TenantNameGuard>[3];

/**
 * Returns an attribute patch that deletes the keys of `before` that are not in `kept`. The server merges
 * attributes, and null removes a key.
 */
const removed = (before: object = {}, kept: object = {}): object =>
  Object.fromEntries(Object.keys(before).flatMap((key) => (key in kept ? [] : [[key, null]])));

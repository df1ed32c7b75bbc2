/** Brings the databases and users of the spec to the primary, and records what was refused or dropped. */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { fieldOf } from '../../api/users.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import type { WantedDatabase, WantedUsers } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import {
  alterIfDifferent,
  createIfMissing,
  DatabaseLocked,
  dropDatabase,
  hasDatabase,
  optionsOf,
} from './databases.ts';
import {
  type Admits,
  ASK_AGAIN,
  accountsOf,
  dropUser,
  keepingDefiner,
  lockIfDeclared,
  note,
  setUser,
} from './declared.ts';
import { definedBy, readStoredObjects } from './definers.ts';
import { schemaPattern } from './grants.ts';
import { type Guard, guardOfTenants } from './owners-guard.ts';
import { parseSetUsers, readAppliedOptions, storedDigests } from './users-record.ts';

/** Bytes of replies while users are set: the server lists all accounts, with their grants. */
export const ACCOUNTS_LIMIT: number = 8 * 1024 * 1024;

const OLD_REQUEST =
  'it is not dropped, as this request was answered before, or came with the object or before its data';

export async function setUsers(session: MemberSession, wanted: WantedUsers, admits: Admits): Promise<void> {
  const { server, dialect } = session;
  if (!dialect.users) {
    throw new Permanent(
      `spec.users and spec.databases need MySQL 8.0.21 or later, and this is ${session.version}: create them by SQL`,
    );
  }
  const refused: Record<string, string> = {};
  const [last] = await server.rows(dialect.users);
  const before = parseSetUsers(last?.users);
  const digests = storedDigests(wanted);
  const guard = await guardOfTenants(session, wanted);
  const record = (users: object, more = {}) => note(session, quoteText(OPERATOR_USER), { users, ...more });
  const set = async (kind: Kind, name: string, work: Work) => {
    const why = await guard(kind, name, false, work).catch(asRefusal);
    if (why) refused[fieldOf(`${kind}s`, { name })] = why;
  };
  const drop = async (kind: Kind, name: string, exists: boolean, work: Work) => {
    const field = fieldOf(`${kind}s`, { name });
    const id = wanted.drops?.[field];
    if (id && id !== before?.drops?.[field]) {
      const why = await guard(kind, name, true, work).catch(asRefusal);
      if (why) refused[field] = `${why}. ${ASK_AGAIN}`;
      await record({ drops: { [field]: id } });
    } else if (exists) refused[field] = `${OLD_REQUEST}. ${ASK_AGAIN}`;
  };
  const applied = await readAppliedOptions(session);
  const setDatabase = async (database: WantedDatabase): Promise<void> => {
    const { name, absent } = database;
    if (absent)
      return drop('database', name, await hasDatabase(session, name), () => dropDatabase(session, name));
    await set('database', name, async () => {
      const options = optionsOf(database);
      await createIfMissing(session, name, options);
      // An application may alter its own database, so only an edit of this entry alters it back.
      if (options === (applied.get(name) ?? '')) return;
      await alterIfDifferent(session, database, wanted.locked?.includes(name) ?? false);
      applied.set(name, options);
    });
  };
  const postponed: string[] = [];
  for (const database of wanted.databases)
    await setDatabase(database).catch((error: unknown) => {
      if (!(error instanceof DatabaseLocked)) throw error;
      postponed.push(database.name);
      refused[fieldOf('databases', database)] = 'a lock was in the way, so the change is tried again';
    });
  const accounts = await accountsOf(session, wanted.users);
  const grantSchema = await schemaPattern(session);
  const stored = await readStoredObjects(session);
  for (const user of wanted.users) {
    const { name, password, digest } = user;
    const given = accounts.get(name);
    const account = { session, name: quoteText(name), given, admits, grantSchema };
    const defined = definedBy(name, stored);
    if (password === undefined) {
      await guard('user', name, false, () => lockIfDeclared(account));
      await drop('user', name, given !== undefined, () => dropUser(account, defined));
    } else if (given?.digest !== digest) {
      const { allowed, why } = await keepingDefiner(user, account, defined);
      // not under the user's own field, which would keep a new password from its Secret
      if (why) refused[`${fieldOf('users', user)}.grants`] = why;
      await set('user', name, () => setUser(allowed, account, wanted));
    }
  }
  await record(
    {
      ...digests,
      refused: { ...removed(before?.refused), ...refused },
      ...(before?.drops && { drops: removed(before.drops, wanted.drops) }),
      postponed: postponed.length > 0 ? { databases: postponed, at: Date.now() } : null,
    },
    { databaseOptions: [...applied].filter(([name]) => wanted.databases.some((one) => one.name === name)) },
  );
}

type Kind = Parameters<Guard>[0];
type Work = Parameters<Guard>[3];

/** The server merges attributes, and null removes a key. */
const removed = (before: object = {}, kept: object = {}): object =>
  Object.fromEntries(Object.keys(before).flatMap((key) => (key in kept ? [] : [[key, null]])));

export function asRefusal(error: unknown): string {
  const code = serverError(error);
  if (code === undefined || TRANSIENT_ERRORS.has(code)) throw error;
  return messageOf(error);
}

/**
 * Errors that say nothing about the spec: the server has no free connection, shuts down, is read-only by now,
 * waits for a lock, or its group refuses (MySQL manual, server error reference).
 */
export const TRANSIENT_ERRORS: ReadonlySet<number> = new Set([
  1040, 1053, 1205, 1213, 1290, 1792, 1836, 3100, 3101,
]);

/** Brings the databases and users of the spec to the primary, and records what was refused or dropped. */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { fieldOf } from '../../api/users.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import type { WantedDatabase, WantedUsers } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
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
import { parseSetUsers, storedDigests } from './users-record.ts';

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
  const record = (users: object) => note(session, quoteText(OPERATOR_USER), { users });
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
  for (const database of wanted.databases) {
    const { name, absent } = database;
    if (absent)
      await drop('database', name, await hasDatabase(session, name), () => dropDatabase(session, name));
    else await set('database', name, async () => void (await setDatabase(session, database)));
  }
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
      const { allowed, why } = keepingDefiner(user, given, defined);
      // not under the user's own field, which would keep a new password from its Secret
      if (why) refused[`${fieldOf('users', user)}.grants`] = why;
      await set('user', name, () => setUser(allowed, account, wanted));
    }
  }
  await record({
    ...digests,
    refused: { ...removed(before?.refused), ...refused },
    ...(before?.drops && { drops: removed(before.drops, wanted.drops) }),
  });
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

const hasDatabase = async ({ server }: MemberSession, name: string): Promise<boolean> =>
  (await server.rows(`SELECT 1 FROM information_schema.SCHEMATA WHERE SCHEMA_NAME = ${quoteText(name)}`))
    .length > 0;

/**
 * Errors that say nothing about the spec: the server has no free connection, shuts down, is read-only by now,
 * waits for a lock, or its group refuses (MySQL manual, server error reference).
 */
export const TRANSIENT_ERRORS: ReadonlySet<number> = new Set([
  1040, 1053, 1205, 1213, 1290, 1792, 1836, 3100, 3101,
]);

export async function setDatabase(
  { server }: MemberSession,
  { name, characterSet, collation, absent }: WantedDatabase,
): Promise<void> {
  const database = quoteName(name);
  if (absent) {
    await server.query(`DROP DATABASE IF EXISTS ${database}`);
    return;
  }
  const options = [
    ...(characterSet ? [`CHARACTER SET ${quoteText(characterSet)}`] : []),
    ...(collation ? [`COLLATE ${quoteText(collation)}`] : []),
  ].join(' ');
  await server.query(`CREATE DATABASE IF NOT EXISTS ${database} ${options}`);
  if (options) await server.query(`ALTER DATABASE ${database} ${options}`);
}

const DROP_WAIT_SECONDS = 5;
const ER_LOCK_WAIT_TIMEOUT = 1205;

/** A drop that waited on would hold up each command to the primary, and outlast the removal of its entry. */
async function dropDatabase(session: MemberSession, name: string): Promise<string | undefined> {
  await session.server.query(`SET SESSION lock_wait_timeout = ${DROP_WAIT_SECONDS}`);
  try {
    return void (await setDatabase(session, { name, absent: true }));
  } catch (error) {
    if (serverError(error) !== ER_LOCK_WAIT_TIMEOUT) throw error;
    return 'it is not dropped, as a session or a prepared XA transaction holds a lock: find it in performance_schema.metadata_locks or with XA RECOVER, and end it';
  }
}

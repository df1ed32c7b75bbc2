/**
 * Databases and users of the spec, as statements to the primary. Each account carries as an attribute what it was given here. So a privilege that is
 * no longer wanted goes, one that somebody else has granted stays, and an order that was cut short goes on where it ended.
 */
import { OPERATOR_USER } from '../../api/accounts.ts';
import { fieldOf } from '../../api/users.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import type { Grant, WantedDatabase, WantedUser, WantedUsers } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { jsonIn } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import {
  definedBy,
  endangered,
  inWords,
  REDEFINE,
  readStoredObjects,
  type StoredObjects,
} from './definers.ts';
import { type Account, grantsWith, schemaPattern, setGrants, setLimit } from './grants.ts';
import { type Guard, guardOfTenants } from './owners-guard.ts';
import { setPassword } from './password.ts';
import { parseSetUsers, storedDigests } from './users-record.ts';

/** Bytes of replies while users are set: the server lists all accounts, with their grants. */
export const ACCOUNTS_LIMIT: number = 8 * 1024 * 1024;

/** Whether the server lets a user in with this password. */
type Admits = (user: string, password: string) => Promise<boolean>;

/** The attribute of an account. */
interface Given {
  /** Of the WantedUser, once all of it is there. */
  readonly digest?: string | undefined;
  readonly grants: readonly Grant[];
  /** Its limit of connections is ours to lift. */
  readonly limited?: true;
  /** So is its lock. */
  readonly locked?: true;
  /** Of the WantedUsers that have set its password. */
  readonly keyId?: string;
}

const OLD_REQUEST =
  'it is not dropped, as this request was answered before, or came with the object or before its data';
const ASK_AGAIN = 'To ask again, remove the entry, wait for the status to change, and add it again';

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
    const isNew = id && id !== before?.drops?.[field];
    if (isNew) {
      const why = await guard(kind, name, true, work).catch(asRefusal);
      if (why) refused[field] = `${why}. ${ASK_AGAIN}`;
    } else if (exists) refused[field] = `${OLD_REQUEST}. ${ASK_AGAIN}`;
    if (isNew) await record({ drops: { [field]: id } });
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

function asRefusal(error: unknown): string {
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

async function accountsOf(
  { server }: MemberSession,
  users: readonly WantedUser[],
): Promise<ReadonlyMap<string, Given>> {
  const found = await server.rows(
    "SELECT USER AS name, ATTRIBUTE->'$.given' AS given FROM information_schema.USER_ATTRIBUTES" +
      ` WHERE HOST = '%' AND USER IN (${['', ...users.map(({ name }) => name)].map(quoteText)})`,
  );
  return new Map(
    found.map(({ name, given }) => {
      const { grants, ...rest } = jsonIn<Partial<Given>>(given) ?? {};
      return [String(name), { ...rest, grants: Array.isArray(grants) ? grants.filter(isGrant) : [] }];
    }),
  );
}

/** A user can set its own attribute together with its password, and these words go into a REVOKE. */
const isGrant = (grant: Partial<Grant> | null): boolean =>
  typeof grant?.on === 'string' &&
  Array.isArray(grant.privileges) &&
  grant.privileges.every((one) => typeof one === 'string' && /^[A-Z_ ]+$/.test(one));

interface DeclaredAccount extends Account {
  /** Undefined: there is no such account yet. */
  readonly given: Given | undefined;
  readonly admits: Admits;
}

async function lock({ session: { server }, name }: Account): Promise<void> {
  await server.query(
    `ALTER USER ${name}@'%' ACCOUNT LOCK ATTRIBUTE '{"given": {"digest": null, "locked": true}}'`,
  );
}

/** Also without a fresh request: a restore or a standby may have an account that its source has dropped since. */
async function lockIfDeclared(account: DeclaredAccount): Promise<undefined> {
  if (account.given?.digest !== undefined) await lock(account);
}

/** A definer is locked instead: its objects go on working. */
async function dropUser(
  account: DeclaredAccount,
  defined: readonly StoredObjects[],
): Promise<string | undefined> {
  if (!account.given || defined.length === 0)
    return void (await account.session.server.query(`DROP USER IF EXISTS ${account.name}@'%'`));
  await lock(account);
  return `it is locked but not dropped, as it is the definer of ${inWords(defined)}: ${REDEFINE}`;
}

/** Keeps the grants that its stored objects may need. Without its digest, the next order looks at it again. */
function keepingDefiner(
  user: WantedUser,
  given: Given | undefined,
  defined: readonly StoredObjects[],
): { readonly allowed: AllowedUser; readonly why?: string } {
  const kept = given?.grants.filter((grant) => endangered(defined, [grant], user.grants).length > 0) ?? [];
  if (kept.length === 0) return { allowed: user };
  return {
    allowed: { ...user, digest: '', kept },
    why: `it keeps its privileges, as it is the definer of ${inWords(endangered(defined, kept, user.grants))}: ${REDEFINE}. ${ASK_AGAIN}`,
  };
}

/** `kept`: neither revoked nor granted. A user can write anything into its own attribute. */
type AllowedUser = WantedUser & { readonly kept?: readonly Grant[] };

async function setUser(
  { name: user, password = '', grants, kept = [], maxConnections, digest }: AllowedUser,
  account: DeclaredAccount,
  { keyId, givenOnCopy = [] }: WantedUsers,
): Promise<undefined> {
  const { session, given, admits } = account;
  const { server } = session;
  const retainsOld = !givenOnCopy.includes(user) || (given?.keyId ?? keyId) === keyId;
  if (given) await setPassword(session, { user, password, retainsOld, admits: () => admits(user, password) });
  else
    await server.query(`CREATE USER IF NOT EXISTS ${account.name}@'%' IDENTIFIED BY ${quoteText(password)}`);
  if (given?.locked) await server.query(`ALTER USER ${account.name}@'%' ACCOUNT UNLOCK`);
  const before = given?.grants ?? [];
  // Noted before they are granted: after a crash in between, nobody could tell where they came from. The digest no longer holds
  await note(session, account.name, {
    given: { digest: null, grants: grantsWith(before, grants), ...(maxConnections && { limited: true }) },
  });
  if (maxConnections || given?.limited) await setLimit(account, maxConnections);
  await setGrants(
    account,
    grants,
    before.filter((grant) => !kept.includes(grant)),
  );
  await note(session, account.name, {
    given: {
      digest,
      keyId,
      locked: null,
      grants: grantsWith(kept, grants),
      ...(given?.limited && !maxConnections && { limited: null }),
    },
  });
}

/** Sets these keys of an account's attribute and leaves the others. `name` is a string literal. */
async function note({ server }: MemberSession, name: string, attribute: object): Promise<void> {
  await server.query(`ALTER USER ${name}@'%' ATTRIBUTE ${quoteText(JSON.stringify(attribute))}`);
}

/**
 * Databases and users of the spec, as statements to the primary. Each account carries as an attribute what it was given here. So a privilege that is
 * no longer wanted goes, one that somebody else has granted stays, and an order that was cut short goes on where it ended.
 */
import { isDeepStrictEqual } from 'node:util';
import { OPERATOR_USER } from '../../api/accounts.ts';
import { fieldOf } from '../../api/users.ts';
import { Permanent } from '../../errors.ts';
import { messageOf } from '../../util/message-of.ts';
import type { Grant, SetUsers, WantedDatabase, WantedUser, WantedUsers } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { jsonIn } from '../sql/queryable.ts';
import { quoteName, quoteText } from '../sql/quote.ts';
import { type Guard, guardOfTenants } from './owners-guard.ts';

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
}

export async function setUsers(session: MemberSession, wanted: WantedUsers, admits: Admits): Promise<void> {
  const { server, dialect } = session;
  if (!dialect.users) {
    throw new Permanent(
      `spec.users and spec.databases need MySQL 8.0.21 or later, and this is ${session.version}: create them by SQL`,
    );
  }
  const refused: Record<string, string> = {};
  const [last] = await server.rows(dialect.users);
  const guard = await guardOfTenants(session, jsonIn<SetUsers>(last?.users)?.refused);
  const attempt = async (...[kind, name, drops, work]: Parameters<Guard>) => {
    const field = fieldOf(`${kind}s`, { name });
    try {
      const why = await guard(kind, name, drops, work);
      if (why) refused[field] = why;
    } catch (error) {
      const code = serverError(error);
      if (code === undefined || TRANSIENT_ERRORS.has(code)) throw error;
      refused[field] = messageOf(error);
    }
  };
  for (const database of wanted.databases)
    await attempt('database', database.name, database.absent, () => setDatabase(session, database));
  const accounts = await accountsOf(session, wanted.users);
  const grantSchema = await schemaPattern(session);
  for (const user of wanted.users) {
    const given = accounts.get(user.name);
    if (user.password === undefined ? !given : given?.digest === user.digest) continue;
    const account = { session, name: quoteText(user.name), given, admits, grantSchema };
    await attempt('user', user.name, user.password === undefined, () => setUser(user, account));
  }
  // null first: the server merges, and would keep what an earlier order was refused
  await note(session, quoteText(OPERATOR_USER), { users: null });
  await note(session, quoteText(OPERATOR_USER), { users: { digest: wanted.digest, refused } });
}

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

/** In a database's name, GRANT takes `_` and `%` for any letters, unless the server has partial_revokes. */
export async function schemaPattern({ server }: MemberSession): Promise<(name: string) => string> {
  const [row] = await server.rows('SELECT @@global.partial_revokes AS literal');
  return Number(row?.literal) === 1 ? (name) => name : (name) => name.replace(/[_%]/g, '\\$&');
}

interface Account {
  readonly session: MemberSession;
  /** A string literal. */
  readonly name: string;
  readonly grantSchema: (name: string) => string;
}

interface DeclaredAccount extends Account {
  /** Undefined: there is no such account yet. */
  readonly given: Given | undefined;
  readonly admits: Admits;
}

async function setUser(
  { name, password, grants, maxConnections, digest }: WantedUser,
  account: DeclaredAccount,
): Promise<void> {
  const { session, given, admits } = account;
  const { server } = session;
  if (password === undefined) {
    await server.query(`DROP USER IF EXISTS ${account.name}@'%'`);
    return;
  }
  const identified = `${account.name}@'%' IDENTIFIED BY ${quoteText(password)}`;
  if (!given) await server.query(`CREATE USER IF NOT EXISTS ${identified}`);
  // Applications go on with the old password until they have read the new one. Said again with the same password, this would end the old one
  else if (!(await admits(name, password))) await changePassword(session, identified);
  const before = given?.grants ?? [];
  // Noted before they are granted: after a crash in between, nobody could tell where they came from. The digest no longer holds
  await note(session, account.name, {
    given: { digest: null, grants: grantsWith(before, grants), ...(maxConnections && { limited: true }) },
  });
  if (maxConnections || given?.limited) await setLimit(account, maxConnections);
  await setGrants(account, grants, before);
  await note(session, account.name, {
    given: { digest, grants, ...(given?.limited && !maxConnections && { limited: null }) },
  });
}

export const grantsWith = (before: readonly Grant[], grants: readonly Grant[]): readonly Grant[] => [
  ...before,
  ...grants.filter((grant) => !before.some((one) => isDeepStrictEqual(one, grant))),
];

export async function setLimit({ session: { server }, name }: Account, connections = 0): Promise<void> {
  const [now] = await server.rows(
    `SELECT max_user_connections AS most FROM mysql.user WHERE User = ${name} AND Host = '%'`,
  );
  if (Number(now?.most) !== connections)
    await server.query(`ALTER USER ${name}@'%' WITH MAX_USER_CONNECTIONS ${Number(connections)}`);
}

export async function setGrants(
  account: Account,
  grants: readonly Grant[],
  before: readonly Grant[],
): Promise<void> {
  const { server } = account.session;
  for (const grant of grants) await server.query(`GRANT ${spelled(grant, account)} TO ${account.name}@'%'`);
  for (const grant of noLongerIn(grants, before)) {
    await server.query(`REVOKE ${spelled(grant, account)} FROM ${account.name}@'%'`).catch(unlessGone);
  }
}

/** The old password is empty, or of another plugin. */
const NOT_RETAINED: ReadonlySet<number> = new Set([3878, 3894]);

export async function changePassword({ server }: MemberSession, identified: string): Promise<void> {
  try {
    await server.query(`ALTER USER ${identified} RETAIN CURRENT PASSWORD`);
  } catch (error) {
    if (!NOT_RETAINED.has(serverError(error) ?? 0)) throw error;
    await server.query(`ALTER USER ${identified}`);
  }
}

/** The privileges that were given and are not wanted any more, by where they hold. */
const noLongerIn = (wanted: readonly Grant[], before: readonly Grant[]): readonly Grant[] =>
  before.flatMap(({ privileges, on }) => {
    const kept = new Set(wanted.filter((grant) => grant.on === on).flatMap((grant) => grant.privileges));
    const rest = privileges.filter((privilege) => !kept.has(privilege));
    return rest.length > 0 ? [{ privileges: rest, on }] : [];
  });

function spelled({ privileges, on }: Grant, { grantSchema }: Account): string {
  const [database = '', table = ''] = on.split('.');
  const where =
    table === '*'
      ? `${database === '*' ? '*' : quoteName(grantSchema(database))}.*`
      : `${quoteName(database)}.${quoteName(table)}`;
  return `${privileges.join(', ')} ON ${where}`;
}

/** ER_NONEXISTING_GRANT, ER_NONEXISTING_TABLE_GRANT: somebody has revoked it already. ER_NO_SUCH_TABLE: it went with its table. */
const GONE: ReadonlySet<number> = new Set([1141, 1147, 1146]);
export const unlessGone = (error: unknown): void => {
  if (!GONE.has(serverError(error) ?? 0)) throw error;
};

/** Sets these keys of an account's attribute and leaves the others. `name` is a string literal. */
async function note({ server }: MemberSession, name: string, attribute: object): Promise<void> {
  await server.query(`ALTER USER ${name}@'%' ATTRIBUTE ${quoteText(JSON.stringify(attribute))}`);
}

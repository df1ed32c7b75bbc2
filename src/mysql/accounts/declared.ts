/**
 * The account of a user of the spec. It carries as an attribute what it was given here. So a privilege that is no
 * longer wanted goes, one that somebody else has granted stays, and an order that was cut short goes on where it ended.
 */
import type { Grant, WantedUser, WantedUsers } from '../members.ts';
import type { MemberSession } from '../sql/member.ts';
import { jsonIn } from '../sql/queryable.ts';
import { quoteText } from '../sql/quote.ts';
import { endangered, inWords, REDEFINE, type StoredObjects } from './definers.ts';
import { type Account, grantsWith, setGrants, setLimit } from './grants.ts';
import { readMentions } from './mentions.ts';
import { setPassword } from './password.ts';

/** Whether the server lets a user in with this password. */
export type Admits = (user: string, password: string) => Promise<boolean>;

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

export const ASK_AGAIN = 'To ask again, remove the entry, wait for the status to change, and add it again';

export async function accountsOf(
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
export async function lockIfDeclared(account: DeclaredAccount): Promise<undefined> {
  if (account.given?.digest !== undefined) await lock(account);
}

/** A definer is locked instead: its objects go on working. */
export async function dropUser(
  account: DeclaredAccount,
  defined: readonly StoredObjects[],
): Promise<string | undefined> {
  if (!account.given || defined.length === 0)
    return void (await account.session.server.query(`DROP USER IF EXISTS ${account.name}@'%'`));
  await lock(account);
  return `it is locked but not dropped, as it is the definer of ${inWords(defined)}: ${REDEFINE}`;
}

/** Keeps the grants that its stored objects may need. Without its digest, the next order looks at it again. */
export async function keepingDefiner(
  user: WantedUser,
  { session, given }: DeclaredAccount,
  own: readonly StoredObjects[],
): Promise<{ readonly allowed: AllowedUser; readonly why?: string }> {
  const change = { defined: own, before: given?.grants ?? [], after: user.grants };
  const defined = [...own, ...(await readMentions(session.server, [change]))];
  const kept = given?.grants.filter((grant) => endangered(defined, [grant], user.grants).length > 0) ?? [];
  if (kept.length === 0) return { allowed: user };
  return {
    allowed: { ...user, digest: '', kept },
    why: `it keeps its privileges, as it is the definer of ${inWords(endangered(defined, kept, user.grants))}: ${REDEFINE}. ${ASK_AGAIN}`,
  };
}

/** `kept`: neither revoked nor granted. A user can write anything into its own attribute. */
type AllowedUser = WantedUser & { readonly kept?: readonly Grant[] };

export async function setUser(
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
export async function note({ server }: MemberSession, name: string, attribute: object): Promise<void> {
  await server.query(`ALTER USER ${name}@'%' ATTRIBUTE ${quoteText(JSON.stringify(attribute))}`);
}

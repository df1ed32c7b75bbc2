/**
 * Checks that a user of `spec.users` has exactly the expected privileges, and that the Mysql's conditions
 * report any difference from the spec.
 */
import { type Account, type Grant, grantsFor, isOnLater, LATER } from './account.ts';
import { LOGIN_ERROR, MYSQL, passwordIn, probe, type Use } from './probe.ts';
import { DATABASES, type Shop } from './shop.ts';
import type { Violation } from './steps.ts';
import { TROUBLES, type Trouble } from './troubles.ts';

export const TABLES = DATABASES.map((database) => `${database}.item`);
/**
 * The value of `default_password_lifetime`, while the spec has that setting. It is shorter than the longest
 * warning, so that a warning about a new password is found.
 */
export const LIFETIME_DAYS = 7;
/** Matches the note on an account for another host. It may name a user that works, as it claims no loss. */
const OTHER_HOST_NOTE =
  /spec\.users\[\w+\]: MySQL uses \S+ instead of [^.]+\. Other clients are not affected\./;

export const secretOf = ({ name }: Account): string => `${MYSQL}-${name}`;

export async function checkAccount(shop: Shop, account: Account, hasLater: boolean): Promise<Violation[]> {
  const password = passwordIn(shop.platform, secretOf(account));
  const result = await probe(shop.platform, {
    user: account.name,
    password,
    tables: hasLater ? [...TABLES, LATER] : TABLES,
    isDdlBlocked: shop.backupLockHolder !== undefined,
  });
  const said = shop.findingsOn(`spec.users[${account.name}]`);
  const problems =
    typeof result === 'number'
      ? ofRefusedLogin(shop, account, result, said)
      : [
          ...ofLogin(shop, account, password),
          ...result.flatMap((use) => ofUse(account, use, said)),
          ...ofFindings(shop, account, said),
          ...ofFalseAlarms(shop, account, { hasLater, uses: result }, said),
        ];
  const isExplained = account.isPending && typeof result !== 'number' && shop.namesBackupLock(shop.degraded);
  return isExplained
    ? []
    : problems.map((what) => ({
        what: `${account.name}: ${what}`,
        message: shop.condition('Ready')?.message,
      }));
}

const hasLifetime = ({ spec }: Shop): boolean => spec.config?.default_password_lifetime !== undefined;

/** Returns the cause for which the user's login is expected to fail, if there is one. */
function troubleOf(shop: Shop, { trouble, passwordDays }: Account): Trouble | undefined {
  if (trouble) return TROUBLES[trouble];
  return hasLifetime(shop) && passwordDays > LIFETIME_DAYS ? TROUBLES.expired : undefined;
}

function ofRefusedLogin(shop: Shop, account: Account, errno: number, said: string): string[] {
  const trouble = troubleOf(shop, account);
  if (trouble?.errno !== errno) {
    const what = errno === LOGIN_ERROR.denied ? 'is denied' : `gets error ${errno}`;
    return [`the password in the connection Secret ${what}, and the administrator has not caused that`];
  }
  return trouble.words.test(said) && shop.degraded
    ? []
    : [`the login gets error ${errno}, and Degraded is False or nothing says ${trouble.words}`];
}

function ofLogin(shop: Shop, account: Account, password: string): string[] {
  return [
    ...(troubleOf(shop, account) ? [`the login works, although it was ${account.trouble ?? 'expired'}`] : []),
    ...(password === account.retiredPassword ? ['the connection Secret has not followed the rotation'] : []),
  ];
}

function ofUse(account: Account, { privilege, table, works }: Use, said: string): string[] {
  const grants = grantsFor(privilege, table);
  const among = (set: ReadonlySet<Grant>) => grants.filter((grant) => set.has(grant));
  const declared = among(account.declared.difference(account.revoked).union(account.byRole));
  const isDeclared = declared.length > 0;
  const [revoked, bySql] = [among(account.revoked), among(account.bySql)];
  const isNamed = (grant: Grant) => namesGrant(said, grant);
  const use = `${privilege} on ${table}`;
  if (works) {
    if (isDeclared || bySql.length + among(account.optional).length > 0) return [];
    if (revoked.length > 0) return [`${use} works, although the administrator has revoked it`];
    return grants.some(isNamed) ? [] : [`${use} works, although neither the spec nor SQL grants it`];
  }
  // A declared privilege on shop_prod may fail if the administrator has granted it again by SQL, with `_` as
  // a wildcard. MySQL then uses only the operator's grant on the exact name. A condition must report that.
  const isHidden = (grant: Grant) =>
    grant.endsWith('shop_prod.*') && account.optional.has(grant) && isNamed(grant);
  if (isDeclared) return declared.every(isHidden) ? [] : [`${use} is declared, and is refused`];
  if (bySql.length > 0 && !bySql.some(isNamed))
    return [`${use} was granted by SQL and is refused, and no condition names it`];
  return revoked.every(isNamed) ? [] : [`${use} was revoked, and no condition names it`];
}

function namesGrant(said: string, grant: Grant): boolean {
  const [privilege = '', level = ''] = grant.split(' ON ');
  return said.includes(privilege) && said.replaceAll(/[\\`]/g, '').includes(level.replace('.*', ''));
}

/** Checks the warnings in the conditions that no failed statement reveals, such as an expiring password. */
function ofFindings(shop: Shop, account: Account, said: string): string[] {
  if (isExpiring(shop, account) && !said.includes('expire'))
    return ['the password expires within a day, and no condition says so'];
  if (account.waiting.size > 0 && !said.includes(LATER))
    return [`a grant waits for ${LATER}, and no condition says so`];
  return account.hasOtherHost && !OTHER_HOST_NOTE.test(said)
    ? ['no note names its account for another host']
    : [];
}

const isExpiring = (shop: Shop, { passwordDays }: Account): boolean => hasLifetime(shop) && passwordDays > 0;

/** Checks that no condition names a user that logs in and can use all of its privileges. */
function ofFalseAlarms(
  shop: Shop,
  account: Account,
  { hasLater, uses }: { readonly hasLater: boolean; readonly uses: readonly Use[] },
  said: string,
): string[] {
  const { declared, revoked, byRole, bySql, optional } = account;
  // A statement on a table proves a grant on that table, but not a grant on its whole database.
  const proven = new Set<Grant>(
    uses.flatMap(({ privilege, table, works }) => (works ? (`${privilege} ON ${table}` as const) : [])),
  );
  const mayBeNamed =
    isExpiring(shop, account) ||
    revoked.difference(byRole).difference(proven).size > 0 ||
    (!hasLater && [...declared].some(isOnLater)) ||
    [...bySql, ...optional].some((grant) => grant.endsWith('shop_prod.*') && namesGrant(said, grant));
  // Only one occurrence of the note is allowed, so that it counts as an alarm if Degraded has it too.
  const alarms = account.hasOtherHost ? said.replace(OTHER_HOST_NOTE, '') : said;
  return alarms.includes(`spec.users[${account.name}]`) && !mayBeNamed
    ? ['the account works as declared, and a condition names it']
    : [];
}

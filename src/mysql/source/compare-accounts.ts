/**
 * Compares the accounts of a follower with those of its source, by who can log in and with which privileges.
 */

import { hash } from 'node:crypto';
import type { Difference } from '../agent-protocol/follower-difference-type.ts';
import { type Account, type Accounts, ASPECTS, type Aspect, LOGIN_ASPECTS } from './accounts-query.ts';

/**
 * True if an account's host is a name, and not an IP address or address pattern. A name matches no client of
 * a member, because members run with skip_name_resolve.
 */
export const isHostName = (host: string): boolean => !/^[\d.%_/]*$/.test(host) && !host.includes(':');

const ASPECT_LABELS: Readonly<Record<Aspect | 'lock', string>> = {
  lock: 'lock',
  password: 'password',
  secondPassword: 'second password',
  expiry: 'password expiry',
  tls: 'TLS requirement',
  limits: 'limits',
  grants: 'grants',
  revokes: 'partial revokes',
  roles: 'roles',
  defaultRoles: 'default roles',
};

/**
 * The account properties that an entry in spec.users overwrites (../accounts/apply-users-and-databases.ts).
 * Grants are not among them: an entry adds its own, but does not remove those that the source has revoked.
 */
const PASSWORDS: ReadonlySet<Aspect | 'lock'> = new Set(['password', 'secondPassword']);

const DROPPED = {
  detail: 'it was dropped on the source: drop it here after the promotion',
  isDeclarable: true,
};
const MISSING = {
  detail: 'it is missing here: declare it in spec.users, or create it after the promotion',
  isDeclarable: true,
};
const AT_HOST_NAME = {
  detail:
    'clients cannot log in by a host name here: rename it to an address or % after the promotion, or lock it on the source',
};
const WITHOUT_PLUGIN = {
  detail:
    'its way to log in does not work here: give it a password and unlock it after the promotion, or lock it on the source',
};

/**
 * Maps SET_USER_ID to SET_ANY_DEFINER. MySQL 8.2 split the former into the latter and
 * ALLOW_NONEXISTENT_DEFINER, which is not compared because older servers do not know it.
 */
const currentName = (privilege: string): string =>
  privilege === 'SET_USER_ID' ? 'SET_ANY_DEFINER' : privilege;

/** The account that the MySQL packages of Debian and Ubuntu create for their maintenance scripts. */
const PACKAGE_ACCOUNT = 'debian-sys-maint';

const canLogIn = ({ isLocked, hasPlugin }: Account): boolean => !isLocked && hasPlugin;

class AccountComparison {
  readonly #theirs: Accounts;
  readonly #ours: Accounts;
  readonly #resolvesNames: boolean;
  /**
   * The dynamic privileges that both servers know. The others are not compared, because they either cannot be
   * copied or were added by an upgrade.
   */
  readonly #shared: ReadonlySet<string>;

  constructor(theirs: Accounts, ours: Accounts, resolvesNames: boolean) {
    this.#theirs = theirs;
    this.#ours = ours;
    this.#resolvesNames = resolvesNames;
    const known = ({ privileges }: Accounts) => new Set([...privileges.values()].map(currentName));
    this.#shared = known(theirs).intersection(known(ours));
  }

  /** Returns how an account differs between the source and the follower, or undefined if it does not. */
  differenceOf(name: string): Pick<Difference, 'detail' | 'isDeclarable'> | undefined {
    const there = this.#theirs.all.get(name);
    const here = this.#ours.all.get(name);
    if (!there) return here && !isHostName(here.host) ? DROPPED : undefined;
    if (!here) return MISSING;
    if (this.#isShutOut(there)) return AT_HOST_NAME;
    // Members do not resolve host names, so no client can use an account with a host name on the follower.
    // Accounts that clients need were reported above; for the others, differences in passwords and other
    // login properties are ignored.
    const isReachable = !isHostName(there.host);
    const isLockedByCopy = !there.isPortable && here.isLocked;
    if (isReachable && canLogIn(there) && (!here.hasPlugin || isLockedByCopy)) return WITHOUT_PLUGIN;
    const aspects = this.#differingAspects(there, here, isReachable && (canLogIn(there) || canLogIn(here)));
    if (aspects.length === 0) return undefined;
    return {
      detail: `it differs in ${aspects.map((aspect) => ASPECT_LABELS[aspect]).join(', ')}: repeat the change here after the promotion`,
      isDeclarable: aspects.every((aspect) => PASSWORDS.has(aspect)),
    };
  }

  /**
   * Returns a hash of the account's state on the source. It excludes the passwords, because the comparison id
   * in the status derives from the hash, and a reader could test password guesses against that id.
   */
  versionOf(name: string): string {
    const there = this.#theirs.all.get(name);
    if (!there) return '';
    const sums = there.checksums.split(',');
    const others = ASPECTS.map((aspect, index) => (PASSWORDS.has(aspect) ? '' : sums[index]));
    return hash('sha1', [there.isLocked, ...others, this.#dynamic(there, this.#theirs)].join(), 'base64');
  }

  #isShutOut(there: Account): boolean {
    const { user, host } = there;
    if (!isHostName(host) || !canLogIn(there)) return false;
    if (host !== 'localhost') return this.#resolvesNames;
    // A localhost account is not needed if the same user also exists at %. Such a pair is the usual way to
    // let one application connect from everywhere.
    return this.#resolvesNames && user !== PACKAGE_ACCOUNT && !this.#theirs.all.has(`${user}@%`);
  }

  #differingAspects(there: Account, here: Account, hasLogins: boolean): (Aspect | 'lock')[] {
    const theirSums = there.checksums.split(',');
    const ourSums = here.checksums.split(',');
    const differs = (aspect: Aspect, index: number): boolean => {
      if (!hasLogins && LOGIN_ASPECTS.some((one) => one === aspect)) return false;
      if (theirSums[index] !== ourSums[index]) return true;
      return aspect === 'grants' && this.#dynamic(there, this.#theirs) !== this.#dynamic(here, this.#ours);
    };
    const aspects = ASPECTS.filter(differs);
    return hasLogins && there.isLocked !== here.isLocked ? ['lock', ...aspects] : aspects;
  }

  #dynamic(account: Account, { privileges }: Accounts): string {
    const held = account.privileges.flatMap((number) => {
      const name = currentName(privileges.get(Math.abs(number)) ?? '');
      return this.#shared.has(name) ? `${name} ${number < 0}` : [];
    });
    return [...new Set(held)].sort().join();
  }
}

/**
 * Returns the accounts that differ between the source (`theirs`) and the follower (`ours`), sorted by name.
 * `resolvesNames` is true if the source runs without skip_name_resolve, so that its accounts with host names
 * are in use.
 */
export function differingAccounts(theirs: Accounts, ours: Accounts, resolvesNames: boolean): Difference[] {
  const comparison = new AccountComparison(theirs, ours, resolvesNames);
  return [...new Set(theirs.all.keys()).union(ours.all)].sort().flatMap((name): Difference[] => {
    // Skip the accounts of tenants. The reconciler sets such an account after the promotion, or leaves it
    // locked if the source no longer has it.
    if ((theirs.all.has(name) ? theirs : ours).tenants?.has(name)) return [];
    const difference = comparison.differenceOf(name);
    return difference ? [{ kind: 'account', name, ...difference, version: comparison.versionOf(name) }] : [];
  });
}

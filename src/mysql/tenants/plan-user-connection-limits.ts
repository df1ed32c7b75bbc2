/**
 * Applies `spec.sharing.perNamespace.maxConnections` to the users of a plan, and explains their limits in
 * status messages. It does no I/O.
 */
import { fieldOf } from '../../api/spec-users.ts';
import { abbreviateList } from '../../util/abbreviate-list.ts';
import type { WantedUser } from '../members-interface.ts';
import { DEFAULT_CONNECTIONS, divideQuota, type UserConnectionDemand } from './divide-connection-quota.ts';
import type { NameOwnership } from './name-ownership.ts';
import type { PlannedAccount } from './plan-types.ts';
import type { TenantProblem, TenantRequest } from './tenants-interface.ts';

/**
 * The requests that list each user, by user name. Users and requests are ordered by the age of their
 * MysqlDatabase, oldest first.
 */
type Listing = ReadonlyMap<string, readonly TenantRequest[]>;

interface Limited {
  /** The user with its assigned connection limit, or undefined if the quota has nothing left for it. */
  readonly user?: WantedUser;
  readonly trouble?: TenantProblem | undefined;
  readonly warnings?: readonly string[];
}

const MAX_NAMED = 10;

export class ConnectionQuota {
  readonly #quota: number | undefined;
  readonly #listing: Listing;
  readonly #names: NameOwnership;
  /** The users' limits, by namespace and user name. */
  readonly #shares = new Map<string, ReadonlyMap<string, number>>();

  constructor(
    quota: number | undefined,
    listing: Listing,
    accounts: readonly PlannedAccount[],
    names: NameOwnership,
  ) {
    this.#quota = quota;
    this.#listing = listing;
    this.#names = names;
    if (quota === undefined) return;
    const accountsIn = Map.groupBy(accounts, ({ namespace }) => namespace);
    const usersIn = Map.groupBy(listing.keys(), (name) => listing.get(name)?.[0]?.namespace ?? '');
    for (const [namespace, users] of usersIn) {
      const own = new Map(accountsIn.get(namespace)?.map((one) => [one.name, one]));
      // After a restore, MysqlDatabases are switched to the new Mysql one by one. Reserve the connections of
      // the accounts whose objects have not switched yet, so that the first objects cannot take the whole
      // quota.
      const awaited = [...own.values()]
        .filter((one) => !listing.has(one.name) && names.awaitsObject(one))
        .map(({ name, limit }) => [name, limit || DEFAULT_CONNECTIONS] as const);
      const reserved = awaited.reduce((sum, [, limit]) => sum + limit, 0);
      const demands = users.flatMap((name) => this.#demandOf(name, own.get(name)) ?? []);
      this.#shares.set(namespace, new Map([...divideQuota(quota, demands, reserved), ...awaited]));
    }
  }

  limit(requested: WantedUser, request: TenantRequest): Limited {
    const { name, maxConnections } = requested;
    const share = this.#shares.get(request.namespace)?.get(name);
    if (share === undefined) return { user: requested };
    if (share === 0) return { trouble: this.#exceeded(requested, request, 'it cannot log in') };
    // An account is updated only if its digest changes, and the request's digest covers only the requested or
    // default limit. So append the assigned limit if it differs.
    const isAsRequested = share === (maxConnections ?? DEFAULT_CONNECTIONS);
    const digest = isAsRequested ? requested.digest : `${requested.digest} ${share}`;
    const user = { ...requested, maxConnections: share, digest };
    // A user of several objects has the maxConnections of the oldest, so only that object can change it.
    if (this.#listing.get(name)?.[0] !== request || share === maxConnections) return { user };
    if (maxConnections) {
      const effect = `it can log in, but its limit is ${share} instead of ${maxConnections}`;
      return { user, trouble: this.#exceeded(requested, request, effect) };
    }
    const warning = `The user ${name} is limited to ${share} of this namespace's ${this.#quota} connections: set its maxConnections to change that.`;
    return { user, warnings: [warning] };
  }

  #demandOf(name: string, found: PlannedAccount | undefined): UserConnectionDemand | undefined {
    const account = this.#stateOf(found);
    // Ignore the limit of an account that dates from a standby's initial copy, because later changes on the
    // source have not replicated.
    const limit = found?.copy === 'outdated' ? 0 : (found?.limit ?? 0);
    const users = this.#listing.get(name)?.flatMap((request) => request.users);
    const user = users?.find((one) => one.name === name);
    if (user) return { name, account, limit, asked: user.maxConnections, sessions: found?.sessions ?? 0 };
    // The user's password cannot be read, so its account stays as it is.
    if (account === 'none') return undefined;
    return { name, account, limit, asked: limit || DEFAULT_CONNECTIONS, sessions: 0 };
  }

  #stateOf(account: PlannedAccount | undefined): UserConnectionDemand['account'] {
    // An account without a record in the owners table counts as missing: its creation was interrupted, so it
    // has never worked.
    if (!account?.databases) return 'none';
    if (!account.isLocked) return 'live';
    return this.#names.awaitsObject(account) ? 'copied' : 'locked';
  }

  #exceeded(user: WantedUser, { namespace }: TenantRequest, effect: string): TenantProblem {
    const holders = [...(this.#shares.get(namespace) ?? [])]
      .filter(([, share]) => share > 0)
      .sort(([, a], [, b]) => b - a)
      .map(([name, share]) => `${name} has ${share}`);
    return {
      reason: 'QuotaExceeded',
      message:
        `${fieldOf('users', user)}: ${effect}, because this namespace's ${this.#quota} ${this.#quota === 1 ? 'connection is' : 'connections are'} taken (${abbreviateList(holders.slice(0, MAX_NAMED), holders.length)}).` +
        " Lower a user's maxConnections, or ask the Mysql's owner to raise spec.sharing.perNamespace.maxConnections.",
    };
  }
}

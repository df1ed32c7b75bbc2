/**
 * Divides one namespace's connection quota among its users, starting from their current limits. It does no
 * I/O.
 */

/** The limit of a new user without `maxConnections`, in a namespace that has a quota. */
export const DEFAULT_CONNECTIONS = 10;

/** The highest `maxConnections` that the CRD admits. */
const MAX_CONNECTIONS = 100_000;

export interface UserConnectionDemand {
  readonly name: string;
  /** The user's `maxConnections`. */
  readonly asked: number | undefined;
  /**
   * The state of the user's account. `copied` means locked only because it came with a restore or a standby.
   */
  readonly account: 'live' | 'copied' | 'locked' | 'none';
  /** The account's limit on the server, or 0 if it has none. */
  readonly limit: number;
  /** The account's open sessions on the primary. */
  readonly sessions: number;
}

/** Returns the connection limit that a user gets if the quota suffices for all users. */
const fullShare = ({ asked, limit, sessions }: UserConnectionDemand): number =>
  asked ?? Math.max(DEFAULT_CONNECTIONS, limit || sessions);

/**
 * Returns the connections that a user both wants and already has: its desired limit, capped at the account's
 * current limit.
 */
const heldShare = (demand: UserConnectionDemand): number =>
  Math.min(fullShare(demand), demand.limit || Infinity);

/**
 * Divides a namespace's connection quota, and returns each user's limit by name, with 0 if nothing is left
 * for the user. The result is stable: once these limits are applied, it no longer varies with the number of
 * open sessions. `demands` must list the users of the oldest MysqlDatabase first. `reserved` connections are
 * withheld from new users and from increases.
 */
export function divideQuota(
  quota: number,
  demands: readonly UserConnectionDemand[],
  reserved = 0,
): Map<string, number> {
  const working = demands.filter(({ account }) => account === 'live' || account === 'copied');
  // A working account keeps one connection even beyond the quota, because less would lock it out.
  const shares = new Map(demands.map((one) => [one.name, working.includes(one) ? 1 : 0]));
  const shareOf = ({ name }: UserConnectionDemand): number => shares.get(name) ?? 0;
  let left = quota - working.length;

  /** Raises the users' shares towards their targets, in equal parts if the quota does not suffice for all. */
  function raise(
    users: readonly UserConnectionDemand[],
    target: (user: UserConnectionDemand) => number,
  ): void {
    const lack = (user: UserConnectionDemand): number => target(user) - shareOf(user);
    for (const [index, user] of users.toSorted((a, b) => lack(a) - lack(b)).entries()) {
      const more = Math.max(0, Math.min(lack(user), Math.ceil(left / (users.length - index))));
      shares.set(user.name, shareOf(user) + more);
      left -= more;
    }
  }

  raise(working, (one) => Math.min(heldShare(one), one.sessions));
  raise(working, heldShare);
  left -= reserved;
  for (const user of demands) if (user.account === 'locked') raise([user], heldShare);
  for (const user of [...working, ...demands]) raise([user], fullShare);

  // An account that had no limit may need more connections than it has open on the primary now: at a peak, on
  // a secondary, or because the Mysql has just woken. Such accounts share half of the remaining quota, and
  // the other half stays free for new users.
  const unlimited = working.filter(({ account, asked, limit }) => account === 'live' && !asked && !limit);
  left = Math.floor(left / 2);
  raise(unlimited, () => MAX_CONNECTIONS);
  return shares;
}

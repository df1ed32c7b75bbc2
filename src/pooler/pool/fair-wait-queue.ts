/**
 * Decides which waiting client gets a server connection next. A slot is the right to use one connection. A
 * KILL goes first. Otherwise the accounts take turns, and within an account the client that came first.
 */
import type { WaitCause } from '../../api/pooler-report.ts';

/**
 * What a client needs a server connection for. `control` is a short statement with which a driver sets up its
 * session.
 */
export type ConnectionPurpose = 'kill' | 'login' | 'control' | 'any';

export interface Waiter {
  readonly account: string;
  readonly since: number;
  readonly work: ConnectionPurpose;
}

export interface Slot {
  readonly account: string;
  /**
   * True for the one slot that is reserved for logins and short control statements. Without it, no KILL could
   * end the queries that fill the pool.
   */
  isReserved: boolean;
}

interface Account<W> {
  readonly waiting: Set<W>;
  readonly logins: Set<W>;
  held: number;
  /** How many of its slots wait for the server to answer a login. */
  loggingIn: number;
  /** When the account last got a slot, or when it began to wait if it has had none. */
  servedAt: number;
  /** The slot that the account got last, until it is released. */
  latest: Slot | undefined;
}

interface Limit {
  readonly slots: number;
  /**
   * When the server last confirmed the account's connection limit. Undefined means that the limit has expired
   * and is not enforced.
   */
  seenAt: number | undefined;
}

/**
 * How long an account's connection limit is enforced after the server last confirmed it. It must expire,
 * because only a login reveals that the limit was raised, and the old limit would block that login.
 */
const LIMIT_TTL_MS = 3_000;
/**
 * The smallest pool that reserves a slot for logins and control statements. A smaller one needs all its
 * connections for ordinary work.
 */
const MIN_SIZE_WITH_RESERVE = 5;
/**
 * How long a login or control statement waits for an ordinary server connection before it takes the one
 * reserved for such work. The client would have to give the reserved one up again before its next query.
 */
const RESERVE_AFTER_MS = 100;
/**
 * A login overtakes the statements of its account that were queued up to this much earlier. Drivers time out
 * a login after a few seconds, but rarely a statement.
 */
const LOGIN_LEAD_MS = 10_000;
/**
 * How long an account that still uses its latest slot must let accounts with fewer slots go first. That keeps
 * slow statements from taking the whole pool. The time is limited, because the slot may never be released.
 */
const MAX_DEFERRAL_MS = 2_000;

export class Queue<W extends Waiter> {
  readonly #accounts = new Map<string, Account<W>>();
  readonly #limits = new Map<string, Limit>();
  readonly #kills = new Set<W>();
  readonly #reserveEligible = new Set<W>();
  /**
   * How many more clients can be given a server connection, not counting the one reserved for logins and
   * control statements.
   */
  #ordinary: number;
  #reserved: number;
  #waiting = 0;
  /** The account that had the last turn. It leaves the next one to an account with fewer slots. */
  #lastServed: string | undefined;
  readonly #maxLogins: number;

  /** `maxLogins` is the number of slots on which one account may be logging in at once. */
  constructor(size: number, maxLogins: number = Number.POSITIVE_INFINITY) {
    this.#maxLogins = maxLogins;
    this.#reserved = size >= MIN_SIZE_WITH_RESERVE ? 1 : 0;
    this.#ordinary = size - this.#reserved;
  }

  get waiting(): number {
    return this.#waiting;
  }

  /**
   * Sets the maximum number of server connections that an account may use at once. Undefined removes the
   * limit.
   */
  setLimit(account: string, slots: number | undefined, now: number): void {
    if (slots) this.#limits.set(account, { slots, seenAt: now });
    else this.#limits.delete(account);
  }

  /**
   * Keeps an account's limit from expiring. Called when the server has refused the account another
   * connection.
   */
  renewLimit(account: string, now: number): void {
    this.setLimit(account, this.#limits.get(account)?.slots, now);
  }

  lapseLimits(now: number): void {
    for (const limit of this.#limits.values())
      if (now - (limit.seenAt ?? now) >= LIMIT_TTL_MS) limit.seenAt = undefined;
  }

  hasLimit(account: string): boolean {
    return this.#limits.has(account);
  }

  add(waiter: W): void {
    const account = this.#accounts.get(waiter.account) ?? {
      waiting: new Set(),
      logins: new Set(),
      held: 0,
      loggingIn: 0,
      servedAt: waiter.since,
      latest: undefined,
    };
    this.#accounts.set(waiter.account, account);
    account.waiting.add(waiter);
    this.#waiting += 1;
    if (waiter.work !== 'any') this.#reserveEligible.add(waiter);
    if (waiter.work === 'kill') this.#kills.add(waiter);
    if (waiter.work === 'login') account.logins.add(waiter);
  }

  remove(waiter: W): void {
    if (this.#accounts.get(waiter.account)?.waiting.delete(waiter)) this.#waiting -= 1;
    this.#accounts.get(waiter.account)?.logins.delete(waiter);
    this.#reserveEligible.delete(waiter);
    this.#kills.delete(waiter);
    this.#count(waiter.account, 0);
  }

  /** Grants a free slot to the next eligible waiter. Returns undefined if there is no such slot or waiter. */
  next(now: number): [W, Slot] | undefined {
    const isReserved = this.#ordinary === 0;
    if (isReserved && this.#reserved === 0) return undefined;
    const kill = this.#kills.values().find(({ account }) => this.#hasRoom(account));
    const waiter = kill ?? (isReserved ? this.#firstForReserve(now) : this.#fairest(now));
    const account = waiter && this.#accounts.get(waiter.account);
    if (!account) return undefined;
    if (isReserved) this.#reserved -= 1;
    else this.#ordinary -= 1;
    const slot = { account: waiter.account, isReserved };
    account.held += 1;
    account.loggingIn += 1;
    // A slot that is granted out of turn does not cost the account its turn.
    if (!kill && !isReserved) {
      account.servedAt = now;
      account.latest = slot;
      this.#lastServed = waiter.account;
    }
    this.remove(waiter);
    return [waiter, slot];
  }

  /** Records that the login on a slot has succeeded or failed. Call it before the slot is released. */
  loginEnded(slot: Slot): void {
    const account = this.#accounts.get(slot.account);
    if (account) account.loggingIn -= 1;
  }

  release(slot: Slot): void {
    const { account, isReserved } = slot;
    const holder = this.#accounts.get(account);
    if (holder?.latest === slot) holder.latest = undefined;
    if (isReserved) this.#reserved += 1;
    else this.#ordinary += 1;
    this.#count(account, -1);
  }

  /**
   * Lets a client keep the connection that it got for a login or control statement, by counting it against
   * the pool's ordinary slots and freeing the reserved slot. Returns false if no ordinary slot is free.
   */
  promote(slot: Slot): boolean {
    if (this.#ordinary === 0) return false;
    this.#ordinary -= 1;
    this.#reserved += 1;
    slot.isReserved = false;
    return true;
  }

  /**
   * Returns how many waiting clients could use this slot (the right to one server connection) if it were
   * free. For the slot that is reserved for logins and control statements, the result is at most 1.
   */
  demandFor({ account: own, isReserved }: Slot): number {
    const mayUse = (name: string): boolean => name === own || this.#hasRoom(name);
    let demand = 0;
    if (isReserved) return Number(this.#reserveEligible.values().some(({ account }) => mayUse(account)));
    for (const [name, { waiting }] of this.#accounts) if (mayUse(name)) demand += waiting.size;
    return demand;
  }

  causeFor(account: string): Exclude<WaitCause, 'no-primary'> {
    if (!this.#isBelowLimit(account)) return 'account-limit';
    return this.#hasRoom(account) ? 'pool-full' : 'slow-logins';
  }

  *waiters(): Generator<W> {
    for (const { waiting } of this.#accounts.values()) yield* waiting;
  }

  #fairest(now: number): W | undefined {
    let best: { readonly first: W; readonly rank: number; readonly servedAt: number } | undefined;
    for (const [name, { waiting, logins, held, servedAt, latest }] of this.#accounts) {
      const [earliest] = waiting;
      const [login] = logins;
      if (!earliest || !this.#hasRoom(name)) continue;
      const first = login && login.since - LOGIN_LEAD_MS <= earliest.since ? login : earliest;
      const rank = name === this.#lastServed || (latest && now - servedAt < MAX_DEFERRAL_MS) ? held : 0;
      if (!best || (rank - best.rank || servedAt - best.servedAt) < 0) best = { first, rank, servedAt };
    }
    return best?.first;
  }

  #firstForReserve(now: number): W | undefined {
    const first = this.#reserveEligible.values().find(({ account }) => this.#hasRoom(account));
    return first && now - first.since >= RESERVE_AFTER_MS ? first : undefined;
  }

  #hasRoom(account: string): boolean {
    return this.#isBelowLimit(account) && (this.#accounts.get(account)?.loggingIn ?? 0) < this.#maxLogins;
  }

  #isBelowLimit(account: string): boolean {
    const limit = this.#limits.get(account);
    return limit?.seenAt === undefined || (this.#accounts.get(account)?.held ?? 0) < limit.slots;
  }

  #count(name: string, change: number): void {
    const account = this.#accounts.get(name);
    if (!account) return;
    account.held += change;
    if (account.held === 0 && account.waiting.size === 0) this.#accounts.delete(name);
  }
}

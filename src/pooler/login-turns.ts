/**
 * Makes the logins that may fail take turns before they queue for a server connection. MySQL's plugin
 * connection_control delays each login of an account that has failed several times in a row, even one with
 * the right password. Without turns, the retries of one application would hold every connection of the pool.
 */
import { hash } from 'node:crypto';
import { isAccountFull, isTransient } from './errors.ts';
import { type PasswordCache, renew } from './password-cache.ts';
import { SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { Credentials } from './server-connection.ts';

type Login = Pick<Credentials, 'user' | 'password'>;

/** The right to make one login attempt. Disposing of it lets the next login go. */
export interface Turn extends Disposable {
  /** True if the server has accepted this password, and the account is not failing. */
  readonly isTrusted: boolean;
  /** True if the account is failing, so that the server may take long to answer. */
  readonly mayBeDelayed: boolean;
}

interface Waiter {
  readonly login: Login;
  readonly digest: string;
  readonly grant: (turn: Turn) => void;
}

/** The failed logins of an account since its last successful one. */
interface Failures {
  readonly count: number;
  readonly lastAt: number;
  /** The digests of the passwords that failed last. */
  readonly digests: readonly string[];
}

/** What the server last said of a password, in the order in which the logins are served. */
const VERDICTS = ['accepted', 'untried', 'refused'] as const;
type Verdict = (typeof VERDICTS)[number];

/**
 * An account is failing after this many failures, or after one that took this long. These are the plugin's
 * default threshold and its shortest delay. A slow failure reveals those that other pods have had.
 */
const FAILING_AFTER = 3;
const MIN_DELAY_MS = 1_000;
/** Unauthenticated clients can send any name and password, so both lists are bounded. */
const MAX_ACCOUNTS = 10_000;
const MAX_DIGESTS = 4;
const UNLIMITED: Turn = { isTrusted: true, mayBeDelayed: false, [Symbol.dispose]: () => undefined };

const digestOf = ({ password }: Login): string => hash('sha256', password);

export class LoginTurns {
  readonly #passwords: Pick<PasswordCache, 'has'>;
  readonly #failures = new Map<string, Failures>();
  readonly #waiters = new Set<Waiter>();
  /** The groups in which a login has its turn. See `#groupOf`. */
  readonly #busy = new Set<string>();
  /** How many more logins of failing accounts may have their turn. */
  #delayable: number;

  /** `maxDelayed` is the number of logins that all failing accounts together may attempt at once. */
  constructor(maxDelayed: number, passwords: Pick<PasswordCache, 'has'>) {
    this.#delayable = maxDelayed;
    this.#passwords = passwords;
  }

  get waiting(): number {
    return this.#waiters.size;
  }

  /** Waits for a login's turn. Returns undefined after the timeout, and throws if the signal aborts. */
  async take(login: Login, timeoutMs: number, signal: AbortSignal): Promise<Turn | undefined> {
    signal.throwIfAborted();
    if (this.#isUnlimited(login)) return UNLIMITED;
    const { promise, resolve, reject } = Promise.withResolvers<Turn | undefined>();
    const waiter = { login, digest: digestOf(login), grant: resolve };
    const abort = (): unknown => this.#waiters.delete(waiter) && reject(signal.reason);
    const timer = setTimeout(() => this.#waiters.delete(waiter) && resolve(undefined), timeoutMs);
    signal.addEventListener('abort', abort);
    this.#waiters.add(waiter);
    this.#offer(waiter);
    return promise.finally(() => {
      clearTimeout(timer);
      signal.removeEventListener('abort', abort);
    });
  }

  /** Awaits a login attempt that has just begun, and records its outcome. */
  async record<Value>(login: Login, attempt: Promise<Value>): Promise<Value> {
    const since = performance.now();
    try {
      const value = await attempt;
      if (this.#failures.delete(login.user)) this.#offerToAll();
      return value;
    } catch (error) {
      const isRefused = error instanceof SqlError && !isTransient(error) && !isAccountFull(error);
      const isSlow = performance.now() - since >= MIN_DELAY_MS;
      // If a login with an accepted password gets no answer, the server has more likely gone.
      if (isRefused || (isSlow && !this.#passwords.has(login))) this.#failed(login, isSlow);
      throw error;
    }
  }

  #failed(login: Login, isSlow: boolean): void {
    const { count = 0, digests = [] } = this.#failures.get(login.user) ?? {};
    const failures = {
      count: count + (isSlow ? FAILING_AFTER : 1),
      lastAt: performance.now(),
      digests: [...new Set([digestOf(login), ...digests])].slice(0, MAX_DIGESTS),
    };
    renew(this.#failures, login.user, failures, MAX_ACCOUNTS);
  }

  #isFailing({ user }: Login): boolean {
    return (this.#failures.get(user)?.count ?? 0) >= FAILING_AFTER;
  }

  #isUnlimited(login: Login): boolean {
    return this.#passwords.has(login) && !this.#isFailing(login);
  }

  #verdictOn({ login, digest }: Waiter): Verdict {
    if (this.#failures.get(login.user)?.digests.includes(digest)) return 'refused';
    return this.#passwords.has(login) ? 'accepted' : 'untried';
  }

  /**
   * Names the logins of which only one runs at a time. The refused passwords of all failing accounts are one
   * group, which leaves room for a right password.
   */
  #groupOf(waiter: Waiter): string {
    const verdict = this.#verdictOn(waiter);
    return verdict === 'refused' && this.#isFailing(waiter.login)
      ? verdict
      : `${verdict} ${waiter.login.user}`;
  }

  /** Gives a waiting login its turn, if there is room for it. */
  #offer(waiter: Waiter): void {
    const turn = this.#isUnlimited(waiter.login) ? UNLIMITED : this.#limitedTurn(waiter);
    if (!turn) return;
    this.#waiters.delete(waiter);
    waiter.grant(turn);
  }

  #limitedTurn(waiter: Waiter): Turn | undefined {
    const group = this.#groupOf(waiter);
    const mayBeDelayed = this.#isFailing(waiter.login);
    if (this.#busy.has(group) || (mayBeDelayed && this.#delayable === 0)) return undefined;
    this.#busy.add(group);
    this.#delayable -= Number(mayBeDelayed);
    return {
      isTrusted: false,
      mayBeDelayed,
      [Symbol.dispose]: () => {
        this.#busy.delete(group);
        this.#delayable += Number(mayBeDelayed);
        this.#offerToAll();
      },
    };
  }

  /** Serves the more promising passwords first, and among equals the account that failed longest ago. */
  #offerToAll(): void {
    const ranked = Array.from(this.#waiters, (waiter) => ({
      waiter,
      rank: VERDICTS.indexOf(this.#verdictOn(waiter)),
      failedAt: this.#failures.get(waiter.login.user)?.lastAt ?? 0,
    }));
    ranked.sort((one, other) => one.rank - other.rank || one.failedAt - other.failedAt);
    for (const { waiter } of ranked) this.#offer(waiter);
  }
}

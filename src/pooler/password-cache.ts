/**
 * An in-memory cache of the passwords that the server has accepted. A client whose password is cached needs
 * neither TLS nor the RSA public key, as with the server's own caching_sha2_password cache. The server still
 * verifies every login. The pooler repeats a client's login only while its password is in this cache, because
 * an account with FAILED_LOGIN_ATTEMPTS is locked after a few refusals.
 */
import { timingSafeEqual } from 'node:crypto';
import { accessDenied, ERRNO } from './errors.ts';
import { authResponseFor, CACHING_SHA2 } from './protocol/auth.ts';
import { SqlError } from './protocol/ok-error-and-row-packets.ts';
import type { Credentials } from './server-connection.ts';

/** Runs an attempt to log in to the server, or throws if it must not be made. */
export type LoginGuard = <Value>(attempt: () => Promise<Value>) => Promise<Value>;

/**
 * The maximum number of cached passwords for one account. Two are valid during a rotation, and outdated ones
 * stay until the server has refused them.
 */
const MAX_PER_ACCOUNT = 4;
const MAX_ACCOUNTS = 10_000;
/**
 * The maximum number of users to report as missing from the cache. Unauthenticated clients can send any name,
 * so the list must be bounded.
 */
const MAX_LACKING = 20;
const LACKING_FOR_MS = 60_000;

export class PasswordCache {
  readonly #known = new Map<string, readonly string[]>();
  readonly #lacking = new Map<string, number>();
  /** The latest repeated login of each account that failed logins can lock. */
  readonly #lockable = new Map<string, Promise<unknown>>();

  /**
   * The users whose clients recently failed to send their full password without TLS. They can log in only
   * once the password is cached.
   */
  get lacking(): string[] {
    const since = performance.now() - LACKING_FOR_MS;
    return [...this.#lacking].flatMap(([user, at]) => (at > since ? user : []));
  }

  /**
   * Returns the user's cached password that matches the client's caching_sha2_password scramble, if there is
   * one.
   */
  find(user: string, nonce: Buffer, scrambled: Buffer): string | undefined {
    return this.#known.get(user)?.find((password) => {
      const expected = authResponseFor(CACHING_SHA2, nonce, password);
      return expected.length === scrambled.length && timingSafeEqual(expected, scrambled);
    });
  }

  has({ user, password }: Pick<Credentials, 'user' | 'password'>): boolean {
    return this.#known.get(user)?.includes(password) ?? false;
  }

  /** Returns the guard for a client's own login. It always reaches the server, as on a direct connection. */
  guardForLogin({ user, password }: Credentials): LoginGuard {
    return async (attempt) => {
      try {
        const value = await attempt();
        this.#accepted(user, password);
        return value;
      } catch (error) {
        if (error instanceof SqlError && error.errno === ERRNO.ACCESS_DENIED) this.#refused(user, password);
        throw error;
      }
    };
  }

  /**
   * Returns the guard for a login that the pooler repeats for a connected client. Those of a lockable account
   * take turns, because simultaneous attempts would all fail before the first refusal is known.
   */
  guardForRepeatedLogin(credentials: Credentials): LoginGuard {
    const { user } = credentials;
    const ifCached: LoginGuard = (attempt) =>
      this.has(credentials)
        ? this.guardForLogin(credentials)(attempt)
        : Promise.reject(accessDenied(user, 'the password is no longer valid; connect with the current one'));
    return (attempt) => {
      const turn = this.#lockable.get(user)?.then(() => ifCached(attempt));
      if (!turn) return ifCached(attempt);
      this.#lockable.set(
        user,
        turn.then(
          () => undefined,
          () => undefined,
        ),
      );
      return turn;
    };
  }

  setLockable(user: string, isLockable: boolean): void {
    if (isLockable) renew(this.#lockable, user, this.#lockable.get(user) ?? Promise.resolve(), MAX_ACCOUNTS);
    else this.#lockable.delete(user);
  }

  #accepted(user: string, password: string): void {
    this.#lacking.delete(user);
    renew(
      this.#known,
      user,
      [password, ...this.#others(user, password)].slice(0, MAX_PER_ACCOUNT),
      MAX_ACCOUNTS,
    );
  }

  #refused(user: string, password: string): void {
    if (this.#known.has(user)) this.#known.set(user, this.#others(user, password));
  }

  lacks(user: string): void {
    renew(this.#lacking, user, performance.now(), MAX_LACKING);
  }

  #others(user: string, password: string): string[] {
    return (this.#known.get(user) ?? []).filter((one) => one !== password);
  }
}

/** Sets a key as the newest entry of the map, and evicts the oldest entry if the map is then too large. */
export function renew<Value>(map: Map<string, Value>, key: string, value: Value, maxSize: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest = key] = map.keys();
  if (map.size > maxSize) map.delete(oldest);
}

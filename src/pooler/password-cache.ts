/**
 * An in-memory cache of the passwords that the server has accepted. A client whose password is cached needs
 * neither TLS nor the RSA public key, as with the server's own caching_sha2_password cache. The server still
 * verifies every login.
 */
import { timingSafeEqual } from 'node:crypto';
import { authResponseFor, CACHING_SHA2 } from './protocol/auth.ts';

/** The maximum number of cached passwords for one account, which has two during a rotation. */
const MAX_PER_ACCOUNT = 2;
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

  accepted(user: string, password: string): void {
    this.#lacking.delete(user);
    renew(
      this.#known,
      user,
      [password, ...this.#others(user, password)].slice(0, MAX_PER_ACCOUNT),
      MAX_ACCOUNTS,
    );
  }

  refused(user: string, password: string): void {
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
function renew<Value>(map: Map<string, Value>, key: string, value: Value, maxSize: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest = key] = map.keys();
  if (map.size > maxSize) map.delete(oldest);
}

/**
 * The passwords that the server has accepted, in memory only. With these, a client needs neither TLS nor the
 * public key, as on a server that has the account in its cache. The server still judges each login.
 */
import { timingSafeEqual } from 'node:crypto';
import { answerTo, CACHING_SHA2 } from './protocol/auth.ts';

/** An account has two during a rotation. */
const MOST_OF_ACCOUNT = 2;
const MOST_ACCOUNTS = 10_000;
/** Anybody can make up names. */
const MOST_LACKING = 20;
const LACKING_FOR_MS = 60_000;

export class Passwords {
  readonly #known = new Map<string, readonly string[]>();
  readonly #lacking = new Map<string, number>();

  /** Users whose clients have lately given up when they were asked for the password itself. */
  get lacking(): string[] {
    const since = performance.now() - LACKING_FOR_MS;
    return [...this.#lacking].flatMap(([user, at]) => (at > since ? user : []));
  }

  /** The one that caching_sha2_password has scrambled. */
  find(user: string, nonce: Buffer, scrambled: Buffer): string | undefined {
    return this.#known.get(user)?.find((password) => {
      const expected = answerTo(CACHING_SHA2, nonce, password);
      return expected.length === scrambled.length && timingSafeEqual(expected, scrambled);
    });
  }

  accepted(user: string, password: string): void {
    this.#lacking.delete(user);
    renew(
      this.#known,
      user,
      [password, ...this.#others(user, password)].slice(0, MOST_OF_ACCOUNT),
      MOST_ACCOUNTS,
    );
  }

  refused(user: string, password: string): void {
    if (this.#known.has(user)) this.#known.set(user, this.#others(user, password));
  }

  lacks(user: string): void {
    renew(this.#lacking, user, performance.now(), MOST_LACKING);
  }

  #others(user: string, password: string): string[] {
    return (this.#known.get(user) ?? []).filter((one) => one !== password);
  }
}

/** The oldest entry makes room. */
function renew<Value>(map: Map<string, Value>, key: string, value: Value, most: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest = key] = map.keys();
  if (map.size > most) map.delete(oldest);
}

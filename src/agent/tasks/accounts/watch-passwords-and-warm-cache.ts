/**
 * Watches the mounted passwords of spec.users, and warms the server's authentication cache. When a password
 * changes, the primary's agent notifies the reconciler, which sets it.
 *
 * With caching_sha2_password, a client without TLS can log in only after its password has been used over TLS
 * or the socket. The server clears that cache on a restart, a password change or FLUSH PRIVILEGES. So each
 * member's agent logs in once with every password, long before the member becomes the primary.
 */
import { Background } from '../background-runner.ts';
import type { Context, Task } from '../task-types.ts';

export interface UserPasswordsPort {
  /** Returns the mounted passwords by user name. */
  passwords(): ReadonlyMap<string, string>;
  /**
   * Returns a value that changes whenever the server may have dropped a password from its authentication
   * cache.
   */
  cacheStamp(): Promise<string>;
  logIn(user: string, password: string, signal: AbortSignal): Promise<void>;
}

export function watchingUserPasswords({ notify }: Context, port: UserPasswordsPort): Task {
  const logins = new Background();
  let current: ReadonlyMap<string, string> | undefined;
  /**
   * Each user's previous password, which remains valid because the server keeps two. These are held only in
   * memory, so a new agent does not know them.
   */
  const former = new Map<string, string>();
  let warmed: string | undefined;

  /** Stores the current passwords, and returns whether they have changed. */
  function update(next: ReadonlyMap<string, string>): boolean {
    const before = current ?? next;
    current = next;
    let hasChanged = before.size !== next.size;
    for (const [user, password] of before) {
      if (next.get(user) === password) continue;
      hasChanged = true;
      if (next.has(user)) former.set(user, password);
      else former.delete(user);
    }
    return hasChanged;
  }

  async function warm(passwords: ReadonlyMap<string, string>, signal: AbortSignal): Promise<void> {
    // Failed logins are ignored, because the account may not exist yet or may not have this password.
    for (const [user, password] of [...former, ...passwords])
      if (password) await port.logIn(user, password, signal).catch(() => undefined);
  }

  return async ({ state, role, isFull, connection }) => {
    if (state === 'DOWN' || !isFull) return;
    const passwords = port.passwords();
    if (update(passwords)) {
      warmed = undefined;
      if (role === 'PRIMARY') notify();
    }
    if (state !== 'ONLINE' || passwords.size === 0 || logins.isRunning) return;
    const stamp = `${connection} ${await port.cacheStamp()}`;
    if (stamp === warmed) return;
    warmed = stamp;
    logins.start((signal) => warm(passwords, signal));
  };
}

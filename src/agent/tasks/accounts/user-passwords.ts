/**
 * Acts on the mounted passwords of spec.users. The operator sets a new one, on the primary alone, when it is notified.
 *
 * A client without TLS gets in only with a password that somebody has used over TLS or the socket before (caching_sha2_password). The server forgets
 * that when it stops, when the password changes, and at FLUSH PRIVILEGES. So each member logs in once itself, long before it becomes the primary.
 */
import { Background } from '../background.ts';
import type { Context, Task } from '../task.ts';

export interface UserPasswordsPort {
  /** By the user's name. */
  passwords(): ReadonlyMap<string, string>;
  /** Changes when the server may have dropped a password from its cache. */
  cacheStamp(): Promise<string>;
  logIn(user: string, password: string, signal: AbortSignal): Promise<void>;
}

export function watchingUserPasswords({ notify }: Context, port: UserPasswordsPort): Task {
  const logins = new Background();
  let current: ReadonlyMap<string, string> | undefined;
  /** These still hold: the server keeps two. They are stored nowhere else, so a new agent does not know them. */
  const former = new Map<string, string>();
  let warmed: string | undefined;

  /** Returns whether they have changed. */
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
    // the account may not exist yet, or not have this password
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

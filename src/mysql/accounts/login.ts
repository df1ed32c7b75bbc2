/** Logins as a declared user. */

import type { Target } from '../sql/connect.ts';
import { serverError } from '../sql/failure.ts';
import { onMember } from '../sql/member.ts';
import { quoteName } from '../sql/quote.ts';

/** ER_ACCESS_DENIED_ERROR */
const DENIED = 1045;
/** ER_ACCOUNT_HAS_BEEN_LOCKED. The server checks that after the password. */
const LOCKED = 3118;
/** max_user_connections, and the account's own limit. The server checks these after the lock. */
const AT_LIMIT: ReadonlySet<number> = new Set([1203, 1226]);
const LOGIN_TIMEOUT_MS = 5_000;

/** Throws the server's error, unless the user only has all of its connections in use. */
export const logIn = (target: Target, database?: string): Promise<void> =>
  onMember(target, LOGIN_TIMEOUT_MS, undefined, async ({ server }) => {
    if (database) await server.query(`USE ${quoteName(database)}`);
  }).catch((error: unknown) => {
    if (!AT_LIMIT.has(serverError(error) ?? 0)) throw error;
  });

/** Whether the password is right. */
export const admits = (target: Target): Promise<boolean> =>
  logIn(target).then(
    () => true,
    (error: unknown) => {
      const code = serverError(error);
      if (code === DENIED || code === LOCKED) return code === LOCKED;
      throw error;
    },
  );

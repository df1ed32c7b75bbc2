/** Tests whether a user can log in to a member. */

import { messageOf } from '../../util/error-message.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { Target } from '../sql/connect.ts';
import { withMemberSession } from '../sql/member-session.ts';
import { quoteName } from '../sql/quote.ts';

/** MySQL's error number for a wrong user name or password (ER_ACCESS_DENIED_ERROR). */
const DENIED = 1045;
/**
 * MySQL's error number for a locked account (ER_ACCOUNT_HAS_BEEN_LOCKED). The server checks the lock after
 * the password, so this error proves that the password was right.
 */
const LOCKED = 3118;
/**
 * The errors for exceeding max_user_connections and the account's own limit. The server checks these limits
 * last, so the password was right and the account is not locked.
 */
const AT_LIMIT: ReadonlySet<number> = new Set([1203, 1226]);
const LOGIN_TIMEOUT_MS = 5_000;

/** Thrown when the server refuses the test login of an account that has its wanted password. */
export class LoginRefused extends Error {
  override readonly name = 'LoginRefused';
  readonly errno: number | undefined;

  constructor(cause: unknown) {
    super(messageOf(cause), { cause });
    this.errno = serverError(cause);
  }
}

/**
 * Logs in and selects the database, or throws. A user that is only at its connection limit counts as a
 * success.
 */
export const logIn = (target: Target, database?: string): Promise<void> =>
  withMemberSession(target, LOGIN_TIMEOUT_MS, undefined, async ({ server }) => {
    if (database) await server.query(`USE ${quoteName(database)}`);
  }).catch((error: unknown) => {
    if (!AT_LIMIT.has(serverError(error) ?? 0)) throw error;
  });

/** Tries a login, and returns true if the password is right, even if the account is locked. */
export const acceptsPassword = (target: Target): Promise<boolean> =>
  logIn(target).then(
    () => true,
    (error: unknown) => {
      const code = serverError(error);
      if (code === DENIED || code === LOCKED) return code === LOCKED;
      throw error;
    },
  );

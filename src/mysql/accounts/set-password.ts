/**
 * Sets an account's password if it has changed. The stored hash is compared, because a test login would also
 * succeed with the account's secondary password.
 */
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { matchesHash } from './verify-password-hash.ts';

/** The errors of RETAIN CURRENT PASSWORD when the old password is empty or belongs to another plugin. */
const NOT_RETAINED: ReadonlySet<number> = new Set([3878, 3894]);

interface Change {
  readonly user: string;
  readonly password: string;
  /**
   * True to keep the old password as the secondary one, for applications that have not read the new one yet.
   */
  readonly retainsOld: boolean;
  /** Tries a login with the password. This is the fallback when the stored hash cannot be checked. */
  admits(): Promise<boolean>;
}

/** Sets the password unless the account already has it. Returns true if it was changed. */
export async function setPassword(
  { server }: MemberSession,
  { user, password, retainsOld, admits }: Change,
): Promise<boolean> {
  const [live] = await server.rows(
    `SELECT plugin, HEX(authentication_string) AS hash FROM mysql.user WHERE User = ${quoteText(user)} AND Host = '%'`,
  );
  // Setting the same password again would replace the retained old password.
  if (matchesHash(password, live?.plugin ?? '', Buffer.from(live?.hash ?? '', 'hex')) ?? (await admits()))
    return false;
  const alter = (clause: string) => server.query(`ALTER USER ${quoteText(user)}@'%' ${clause}`);
  const identified = `IDENTIFIED BY ${quoteText(password)}`;
  if (retainsOld) {
    try {
      await alter(`${identified} RETAIN CURRENT PASSWORD`);
      return true;
    } catch (error) {
      if (!NOT_RETAINED.has(serverError(error) ?? 0)) throw error;
    }
  } else await alter('DISCARD OLD PASSWORD');
  await alter(identified);
  return true;
}

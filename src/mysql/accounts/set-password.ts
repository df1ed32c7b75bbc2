/**
 * Sets an account's password if it has changed. The stored hash is compared, because a test login would also
 * succeed with the account's secondary password.
 */
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import type { AccountState } from './read-live-accounts.ts';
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
  /** The password in the user's connection Secret, if it has one. */
  readonly published?: string | undefined;
  /** Tries a login with the password. This is the fallback when the stored hash cannot be checked. */
  admits(): Promise<boolean>;
}

/** Sets the password unless the account already has it. Returns true if it was changed. */
export async function setPassword(
  { server }: MemberSession,
  { plugin, hashes: [primary, retained = ''] }: Pick<AccountState, 'plugin' | 'hashes'>,
  { user, password, retainsOld, published, admits }: Change,
): Promise<boolean> {
  const matches = (text: string, hash: string) => matchesHash(text, plugin, Buffer.from(hash, 'hex'));
  // Setting the same password again would replace the retained old password.
  if (matches(password, primary) ?? (await admits())) return false;
  const alter = (clause: string) => server.query(`ALTER USER ${quoteText(user)}@'%' ${clause}`);
  const identified = `IDENTIFIED BY ${quoteText(password)}`;
  // The connection Secret may still hold the password from before the last rotation, which is now the
  // account's secondary password. RETAIN CURRENT PASSWORD would replace that one, so the clause is then left
  // out, and the applications that use the Secret keep their access.
  const mustKeepRetained =
    published !== undefined && published !== password && matches(published, retained) === true;
  if (!retainsOld) await alter('DISCARD OLD PASSWORD');
  else if (!mustKeepRetained) {
    try {
      await alter(`${identified} RETAIN CURRENT PASSWORD`);
      return true;
    } catch (error) {
      if (!NOT_RETAINED.has(serverError(error) ?? 0)) throw error;
    }
  }
  await alter(identified);
  return true;
}

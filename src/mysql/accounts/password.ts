/** Sets an account's password. A login cannot tell its primary password from its secondary one, so the hash is compared. */
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import { matchesHash } from './password-hash.ts';

/** The old password is empty, or of another plugin. */
const NOT_RETAINED: ReadonlySet<number> = new Set([3878, 3894]);

interface Change {
  readonly user: string;
  readonly password: string;
  /** Applications go on with the old one until they have read the new one. */
  readonly retainsOld: boolean;
  /** Tries a login, for a plugin whose hash is unknown. */
  admits(): Promise<boolean>;
}

/** Resolves with whether it differed. */
export async function setPassword(
  { server }: MemberSession,
  { user, password, retainsOld, admits }: Change,
): Promise<boolean> {
  const [live] = await server.rows(
    `SELECT plugin, HEX(authentication_string) AS hash FROM mysql.user WHERE User = ${quoteText(user)} AND Host = '%'`,
  );
  // setting it again would end the old one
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

/** Logs in through a pooler pod, to check that the pod works or to let it learn a user's password. */
import { truncateText } from '../../util/truncate-text.ts';
import type { Access } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import { sessionOptionsOf, type Target } from '../sql/connect.ts';
import { withMemberSession } from '../sql/member-session.ts';
import { Session } from '../sql/session.ts';

export type PoolerLogin =
  | { readonly is: 'served' }
  /** The pooler responded to the login with an error. */
  | { readonly is: 'refused'; readonly why: string }
  | { readonly is: 'unanswered' };

export type UserCredentials = Pick<Target, 'user' | 'password'>;
export type PoolerAddress = Pick<Target, 'host' | 'port' | 'certificates'>;

const CHECK_TIMEOUT_MS = 2_000;
/**
 * The timeout of a login whose purpose is to let the pooler learn a user's password. It is long because the
 * pooler delays logins until a sleeping Mysql is awake.
 */
const WAKE_TIMEOUT_MS = 60_000;

const targetOf = (place: PoolerAddress, login: UserCredentials, connectTimeout: number): Target => ({
  name: 'pooler',
  isPooler: true,
  ...place,
  ...login,
  connectTimeout,
});

/**
 * Checks a pooler pod by logging in as the operator, because its readiness only proves that it listens.
 *
 * Legacy (pods of ab5f151): Pooler pods of that release run MySQL Router, so with `mayBeRouter` the check
 * kills its own server session afterwards.
 */
export async function logInThrough(
  host: string,
  port: number,
  { operator, certificates }: Access,
  signal: AbortSignal,
  mayBeRouter = false,
): Promise<PoolerLogin> {
  const target = targetOf({ host, port, certificates }, operator, CHECK_TIMEOUT_MS);
  try {
    await withMemberSession(target, CHECK_TIMEOUT_MS, signal, async ({ server }) => {
      // MySQL Router would keep the session in its pool, even after a switchover, because a demoted primary
      // does not end the operator's sessions.
      if (mayBeRouter) await server.query('KILL CONNECTION_ID()').catch(() => undefined);
    });
    return { is: 'served' };
  } catch (error) {
    return serverError(error) === undefined
      ? { is: 'unanswered' }
      : { is: 'refused', why: truncateText((error as Error).message, 500) };
  }
}

const pendingLogins = new Set<string>();

/**
 * Logs in to a pooler pod over TLS as a user, so that the pod learns the password and can check that user's
 * later logins. It does nothing if the same user's login to that pod is already in progress, and it never
 * rejects.
 */
export async function sendPassword(place: PoolerAddress, login: UserCredentials): Promise<void> {
  const key = `${place.host} ${place.port} ${login.user}`;
  if (pendingLogins.has(key)) return;
  pendingLogins.add(key);
  const session = await Session.login(sessionOptionsOf(targetOf(place, login, WAKE_TIMEOUT_MS))).catch(
    () => undefined,
  );
  session?.close();
  pendingLogins.delete(key);
}

/**
 * Records why the last bootstrap or join failed. The failure may come after its reconcile has ended, and the
 * reconciler may exit before the next one. So the record is kept on the member, as text in the variable
 * group_replication_group_seeds. It cannot go stale, because a restart resets that variable and each start of
 * replication overwrites it.
 */

import { truncateText } from '../../util/truncate-text.ts';
import type { StartKind } from '../members-interface.ts';
import { serverError } from '../sql/classify-errors.ts';
import type { MemberSession } from '../sql/member-session.ts';
import { quoteText } from '../sql/quote.ts';
import { redactedEntry } from '../sql/redact.ts';
import { IS_STANDALONE } from './standalone.ts';

export interface FailedStart {
  readonly kind: StartKind;
  /** The number of consecutive failed starts of this kind. */
  readonly times: number;
  readonly secondsAgo: number;
  /** The error message from mysqld. */
  readonly message: string;
}

/**
 * Parses the record of a failed start into its kind, the number of failures, the server's time in seconds
 * since the epoch, and the message.
 */
const FAILURE_RECORD = /^failed (group|standalone) (\d+) (\d+) (.*)$/s;
/**
 * The maximum length of the recorded error message. The status allows 1,000 characters for each member,
 * including advice.
 */
const MAX_MESSAGE_CHARS = 600;
/** The errors of START GROUP_REPLICATION whose cause is only in the error log. */
const ERRORS_EXPLAINED_IN_LOG: ReadonlySet<number> = new Set([3092, 3094, 3095, 3096, 3097]);

const SYNTAX_ERROR = 1064;

async function read({ server }: MemberSession): Promise<{ now: number; last: FailedStart | undefined }> {
  const [row] = await server.rows(
    'SELECT @@global.group_replication_group_seeds AS note, UNIX_TIMESTAMP(NOW(6)) AS now',
  );
  const now = Number(row?.now ?? 0);
  const [, kind, times, at, message = ''] = FAILURE_RECORD.exec(String(row?.note)) ?? [];
  const secondsAgo = Math.floor(now) - Number(at);
  return {
    now,
    last:
      kind === 'group' || kind === 'standalone'
        ? { kind, times: Number(times), secondsAgo, message }
        : undefined,
  };
}

export const lastFailedStart = async (session: MemberSession): Promise<FailedStart | undefined> =>
  (await read(session)).last;

/**
 * Runs `start`, a bootstrap or join. If the server returns an error, stores it in the member's
 * group_replication_group_seeds for later reports, and rethrows it. Nothing is stored if `isOvertaken` finds
 * that another start is running or has succeeded, because that start needs the variable's real value.
 */
export async function recordingFailure(
  session: MemberSession,
  kind: StartKind,
  isOvertaken: (session: MemberSession) => Promise<boolean>,
  start: () => Promise<void>,
): Promise<void> {
  const { now: began, last } = await read(session);
  try {
    await start();
  } catch (error) {
    const code = serverError(error);
    if (code !== undefined && error instanceof Error) {
      const record = async () => {
        if (await isOvertaken(session)) return;
        const logged = ERRORS_EXPLAINED_IN_LOG.has(code) ? await loggedSince(session, began) : undefined;
        // Remove the quoted statement from a syntax error. It may hold a password, and every user can read
        // the record.
        const message =
          logged ?? (code === SYNTAX_ERROR ? error.message.replace(/ near '.*/s, '') : error.message);
        await write(session, kind, last?.kind === kind ? last.times + 1 : 1, message);
      };
      await record().catch(() => undefined);
    }
    throw error;
  }
}

async function loggedSince({ server, dialect }: MemberSession, seconds: number): Promise<string | undefined> {
  const [row] = dialect.startError ? await server.rows(dialect.startError(seconds)) : [];
  return row && redactedEntry(String(row.message));
}

async function write(
  { server }: MemberSession,
  kind: StartKind,
  times: number,
  message: string,
): Promise<void> {
  const record = `CONCAT('failed ${kind} ${times} ', UNIX_TIMESTAMP(), ' ', ${quoteText(truncateText(message, MAX_MESSAGE_CHARS))})`;
  await server.query(
    `SET GLOBAL group_replication_group_seeds = IF(${IS_STANDALONE}, 'standalone', ${record})`,
  );
}

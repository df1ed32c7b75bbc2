/**
 * Why the last command to bootstrap or join failed. The failure may come after its reconcile has ended, and the function may be gone before the
 * next one, so the member keeps the note: in its seeds, like the standalone marker. A restart resets them, and each start overwrites them.
 */

import { shorten } from '../../util/shorten.ts';
import type { StartKind } from '../members.ts';
import { serverError } from '../sql/failure.ts';
import type { MemberSession } from '../sql/member.ts';
import { quoteText } from '../sql/quote.ts';
import { redactedEntry } from '../sql/redact.ts';
import { IS_STANDALONE } from './standalone.ts';

export interface FailedStart {
  readonly kind: StartKind;
  /** In a row, of this kind. */
  readonly times: number;
  readonly secondsAgo: number;
  /** In mysqld's words. */
  readonly message: string;
}

/** Kind, times, seconds since the epoch by the server's clock, message. */
const NOTE = /^failed (group|standalone) (\d+) (\d+) (.*)$/s;
/** Characters. The status has 1,000 for a member, advice included. */
const MOST_NOTE_CHARS = 600;
/** The errors of START GROUP_REPLICATION whose cause is only in the error log. */
const SEE_THE_LOG: ReadonlySet<number> = new Set([3092, 3094, 3095, 3096, 3097]);

const SYNTAX_ERROR = 1064;

async function read({ server }: MemberSession): Promise<{ now: number; last: FailedStart | undefined }> {
  const [row] = await server.rows(
    'SELECT @@global.group_replication_group_seeds AS note, UNIX_TIMESTAMP(NOW(6)) AS now',
  );
  const now = Number(row?.now ?? 0);
  const [, kind, times, at, message = ''] = NOTE.exec(String(row?.note)) ?? [];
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
 * Runs `start`, and notes an error of the server before it throws it. `isOvertaken`: another start is running or has succeeded, and needs the seeds.
 */
export async function notingFailure(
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
      const note = async () => {
        if (await isOvertaken(session)) return;
        const logged = SEE_THE_LOG.has(code) ? await loggedSince(session, began) : undefined;
        // every user can read the note, and a syntax error would quote a statement with a password
        const message =
          logged ?? (code === SYNTAX_ERROR ? error.message.replace(/ near '.*/s, '') : error.message);
        await write(session, kind, last?.kind === kind ? last.times + 1 : 1, message);
      };
      await note().catch(() => undefined);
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
  const note = `CONCAT('failed ${kind} ${times} ', UNIX_TIMESTAMP(), ' ', ${quoteText(shorten(message, MOST_NOTE_CHARS))})`;
  await server.query(
    `SET GLOBAL group_replication_group_seeds = IF(${IS_STANDALONE}, 'standalone', ${note})`,
  );
}

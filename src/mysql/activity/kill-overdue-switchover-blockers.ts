/**
 * Kills the sessions that still hold up a switchover or a fence after their grace period. The sessions are
 * read again first, because the reports behind the decision may be stale.
 */

import { type Activity, describeActivities } from './describe-work-delaying-switchover.ts';
import {
  activitiesBlocking,
  classifySessions,
  type GraceWait,
  overdueBlockers,
  type PlannedChange,
  SHORT_WORK_SECONDS,
} from './session-grace-period.ts';

export interface ServerSessions {
  activities(): Promise<readonly Activity[]>;
  isPrimary(): Promise<boolean>;
  /**
   * Kills the sessions, and returns those that it killed. It skips sessions that have ended, are still
   * rolling back from an earlier KILL, or cannot be killed safely.
   */
  kill(all: readonly Activity[]): Promise<readonly Activity[]>;
}

export interface ChangingServer {
  readonly name: string;
  readonly change: PlannedChange;
  readonly sessions: ServerSessions;
}

export interface EndedSessions {
  /** The name of the member on which the sessions ran. */
  readonly name: string;
  readonly activities: readonly Activity[];
}

export interface EndSessionsResult {
  readonly ended: readonly EndedSessions[];
  /** True if no session is left to wait for, so the planned change can proceed. */
  readonly isClear: boolean;
}

type Sleep = (milliseconds: number) => Promise<unknown>;

/**
 * How many times to check that killed sessions are gone. A killed session keeps its locks until it has rolled
 * back.
 */
const MAX_POLLS = 20;
const POLL_INTERVAL_MS = 50;

/**
 * Kills the sessions whose grace period is over. While the change still waits for work on any server, only
 * the sessions that block that work are killed. `servers` must list the next primary first, because its
 * applier may have to catch up afterwards.
 */
export async function killOverdueBlockers(
  servers: readonly ChangingServer[],
  wait: GraceWait,
  sleep: Sleep,
): Promise<EndSessionsResult> {
  const judged = await Promise.all(
    servers.map(async (server) => ({
      ...server,
      ...classifySessions(await server.sessions.activities(), server.change, wait),
    })),
  );
  const ended: EndedSessions[] = [];
  const mustWait = judged.some(({ awaited }) => awaited.length > 0);
  for (const server of judged) {
    const { name, change, sessions } = server;
    const overdue = mustWait ? overdueBlockers(server) : server.overdue;
    if (overdue.length === 0) continue;
    // Stop if this server no longer has the expected role. The primary has then changed since the reconciler
    // decided to kill the sessions.
    if ((await sessions.isPrimary()) === (change === 'promotion')) return { ended, isClear: false };
    const activities = await sessions.kill(overdue);
    if (activities.length > 0) ended.push({ name, activities });
    if (!mustWait && !(await becomesClear(server, overdue, wait, sleep))) return { ended, isClear: false };
  }
  return { ended, isClear: !mustWait };
}

/**
 * Waits briefly for the killed sessions to end, and returns true if the change can proceed. Client
 * transactions that have become long in the meantime are ignored, or a steady stream of them would be killed
 * for ever.
 */
async function becomesClear(
  { change, sessions }: ChangingServer,
  killed: readonly Activity[],
  wait: GraceWait,
  sleep: Sleep,
): Promise<boolean> {
  for (let polls = 0; polls < MAX_POLLS; polls += 1) {
    await sleep(POLL_INTERVAL_MS);
    const now = await sessions.activities();
    if (now.some(({ id }) => killed.some((one) => one.id === id))) continue;
    return !classifySessions(now, change, wait).awaited.some(({ isOwn, kind }) => isOwn || kind === 'ddl');
  }
  return false;
}

/**
 * Awaits the statement that performs a switchover or a fence, behind which all writers wait. Every second
 * until it returns, kills the client sessions that have got in its way since the last check. DDL is not
 * killed for a fence, because a fence times out and is retried.
 */
export async function killBlockersDuring<Value>(
  statement: Promise<Value>,
  change: PlannedChange,
  sessions: ServerSessions,
): Promise<Value> {
  const end = async (): Promise<void> => {
    const late = activitiesBlocking(change, await sessions.activities());
    await sessions.kill(
      late.filter(({ isOwn, kind }) => !isOwn && !(kind === 'ddl' && change === 'readOnly')),
    );
  };
  const timer = setInterval(() => end().catch(() => undefined), SHORT_WORK_SECONDS * 1_000);
  return statement.finally(() => clearInterval(timer));
}

/** Returns the message of the Kubernetes Event about killed sessions. */
export const describeEnded = ({ name, activities }: EndedSessions): string =>
  `Ended on ${name}: ${describeActivities(activities)}.`;

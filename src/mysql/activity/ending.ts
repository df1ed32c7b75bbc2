/** Ends the sessions whose grace period is over. It judges what the servers show now, and not what a decision was made on. */
import { type Activity, describeActivities } from './activity.ts';
import { type Change, inTheWayOf, overdueBlockers, SHORT, verdictOn, type Wait } from './grace-period.ts';

export interface ServerSessions {
  activities(): Promise<readonly Activity[]>;
  isPrimary(): Promise<boolean>;
  /** Resolves without those that have ended, were killed before and still roll back, or cannot be killed safely. */
  kill(all: readonly Activity[]): Promise<readonly Activity[]>;
}

export interface ChangingServer {
  readonly name: string;
  readonly change: Change;
  readonly sessions: ServerSessions;
}

export interface EndedSessions {
  /** Of the server. */
  readonly name: string;
  readonly activities: readonly Activity[];
}

export interface Ending {
  readonly ended: readonly EndedSessions[];
  /** Nothing is left to wait for. */
  readonly isClear: boolean;
}

type Sleep = (milliseconds: number) => Promise<unknown>;

/** A killed session keeps its locks until it has rolled back. */
const [POLLS, POLL_EVERY] = [20, 50];

/**
 * While anything is awaited on any of the servers, only what blocks it is ended. A successor comes first: its
 * applier may have to catch up afterwards.
 */
export async function endOverdue(
  servers: readonly ChangingServer[],
  wait: Wait,
  sleep: Sleep,
): Promise<Ending> {
  const judged = await Promise.all(
    servers.map(async (server) => ({
      ...server,
      ...verdictOn(await server.sessions.activities(), server.change, wait),
    })),
  );
  const ended: EndedSessions[] = [];
  const mustWait = judged.some(({ awaited }) => awaited.length > 0);
  for (const server of judged) {
    const { name, change, sessions } = server;
    const overdue = mustWait ? overdueBlockers(server) : server.overdue;
    if (overdue.length === 0) continue;
    // somebody else has moved the primary
    if ((await sessions.isPrimary()) === (change === 'promotion')) return { ended, isClear: false };
    const activities = await sessions.kill(overdue);
    if (activities.length > 0) ended.push({ name, activities });
    if (!mustWait && !(await becomesClear(server, overdue, wait, sleep))) return { ended, isClear: false };
  }
  return { ended, isClear: !mustWait };
}

/** What has grown old meanwhile does not count, or a stream of transactions would be killed for ever. */
async function becomesClear(
  { change, sessions }: ChangingServer,
  killed: readonly Activity[],
  wait: Wait,
  sleep: Sleep,
): Promise<boolean> {
  for (let polls = 0; polls < POLLS; polls += 1) {
    await sleep(POLL_EVERY);
    const now = await sessions.activities();
    if (now.some(({ id }) => killed.some((one) => one.id === id))) continue;
    return !verdictOn(now, change, wait).awaited.some(({ isOwn, kind }) => isOwn || kind === 'ddl');
  }
  return false;
}

/**
 * For the statement that makes the change, behind which all writers wait. If it takes long, this ends what has begun since the last check.
 * A fence has a timeout and is tried again, so it spares DDL.
 */
export async function endingLatecomers<Value>(
  statement: Promise<Value>,
  change: Change,
  sessions: ServerSessions,
): Promise<Value> {
  const end = async (): Promise<void> => {
    const late = inTheWayOf(change, await sessions.activities());
    await sessions.kill(
      late.filter(({ isOwn, kind }) => !isOwn && !(kind === 'ddl' && change === 'readOnly')),
    );
  };
  const timer = setInterval(() => end().catch(() => undefined), SHORT * 1_000);
  return statement.finally(() => clearInterval(timer));
}

/** The note of an Event. */
export const describeEnded = ({ name, activities }: EndedSessions): string =>
  `Ended on ${name}: ${describeActivities(activities)}.`;

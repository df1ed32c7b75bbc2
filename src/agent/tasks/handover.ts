/**
 * Before its pod ends, a primary hands over to another ONLINE member, so that clients see a switchover instead of a failover. The server's preStop
 * hook asks for this and waits. It takes a bounded time, and no failure keeps the pod from ending.
 */
import { describeEnded, endOverdue, type ServerSessions } from '../../mysql/activity/ending.ts';
import { inTheWayOf, LONGEST_BEFORE_STOP } from '../../mysql/activity/grace-period.ts';
import { canHandOver } from '../../mysql/dialect.ts';
import { messageOf } from '../../util/message-of.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import type { Sessions } from './sessions.ts';
import { type Context, lacksMajority, type Status, type Task } from './task.ts';

export interface Secondary {
  readonly uuid: string;
  /** Of its pod. */
  readonly name: string;
  readonly sessions: ServerSessions;
}

export interface HandoverPort {
  isStopRequested(): boolean;
  /** The hook ends, and the server shuts down. */
  confirmStop(): void;
  stopEventScheduler(): Promise<void>;
  leaveGroup(): Promise<void>;
  /** `secondaries`: the ONLINE ones. */
  view(): Promise<{ readonly isPrimary: boolean; readonly secondaries: readonly Secondary[] }>;
  /** Seconds. */
  gracePeriod(): number;
  readonly self: Omit<Secondary, 'uuid'>;
  /** Has the poolers hold their clients. That lasts until `ended`, when the server shuts down. */
  announceStop(): Promise<{ readonly ended?: Promise<unknown> | undefined }>;
  /** Resolves with the server's answer. */
  handOver(successor: string): Promise<string>;
}

export interface Handover {
  readonly task: Task;
  /** After SIGTERM: resolves when the agent may end. The ticks must go on until then. */
  finish(): Promise<void>;
}

/** Milliseconds within which the other members leave, when they end too. */
const OTHERS_LEAVE = 2_000;
/** Milliseconds. A rollout deletes the old primary right after its switchover. */
const JUST_DEMOTED = 10_000;
/** Seconds after the longest wait in which killed sessions may roll back. */
const ROLLBACK = 4;
/** Milliseconds. */
const SESSIONS_POLL = 500;
/** Members are asked one after the other, and the choice must not change with each poll. */
const SAME_LAG_SECONDS = 2;
const LEAVE_TIMEOUT = 15_000;
const [DRAINS, DRAIN_EVERY] = [6, 500];
/**
 * Milliseconds. The kubelet sends the same SIGTERM when it replaces the agent alone. When the pod ends, it starts the hook in the same moment, but
 * that takes longer on a busy node.
 */
const [HOOK_TIMEOUT, HOOK_POLL] = [5_000, 25];

export function handingOver(
  { clock, log, publish }: Context,
  port: HandoverPort,
  sessions: Pick<Sessions, 'demotedFor' | 'closeAll'>,
  beforeStop?: () => Promise<void>,
): Handover {
  let status: Status | undefined;
  let stop: Promise<void> | undefined;
  let isStopping = false;
  let announcement: Promise<unknown> | undefined;

  /**
   * A server that shuts down accepts connections and never answers, so it stays until the route has moved. The kubelet no longer tells this pod of
   * its labels. So it closes sessions again and again, the idle ones of pools too.
   */
  async function drain(): Promise<void> {
    let closed: Promise<void> | undefined;
    for (let left = DRAINS; left > 0; left -= 1) {
      await clock.sleep(DRAIN_EVERY);
      closed = sessions.closeAll().catch(() => undefined);
    }
    await withTimeout(closed, DRAIN_EVERY, undefined, clock);
  }

  /** Never rejects. The first one that could take writes at once, or else the least behind. One that cannot be asked is not waited for. */
  async function choose(
    secondaries: readonly Secondary[],
  ): Promise<{ uuid: string; busy?: Secondary } | undefined> {
    const behind: { secondary: Secondary; seconds: number }[] = [];
    for (const secondary of secondaries) {
      const activities = await secondary.sessions.activities().catch(() => []);
      if (inTheWayOf('promotion', activities).length === 0) return { uuid: secondary.uuid };
      const applying = activities.filter(({ kind }) => kind === 'backlog' || kind === 'ddl');
      behind.push({ secondary, seconds: Math.max(0, ...applying.map(({ seconds }) => seconds)) });
    }
    const least = Math.min(...behind.map(({ seconds }) => seconds));
    const busy = behind.find(({ seconds }) => seconds <= least + SAME_LAG_SECONDS)?.secondary;
    return busy && { uuid: busy.uuid, busy };
  }

  /** Clients go on writing until the sessions in its way have ended. False: no other member is left to take them. */
  async function handOver(began: number): Promise<boolean> {
    const ended: string[] = [];
    for (; ; await clock.sleep(SESSIONS_POLL)) {
      const { isPrimary, secondaries } = await port.view();
      if (!isPrimary) return secondaries.length > 0;
      const successor = await choose(secondaries);
      if (!successor) return false;
      const waited = (clock.now() - began) / 1_000;
      const ending = await endOverdue(
        [
          ...(successor.busy ? [{ ...successor.busy, change: 'promotion' } as const] : []),
          { ...port.self, change: 'demotion' },
        ],
        { gracePeriod: port.gracePeriod(), waited, isFinal: waited >= LONGEST_BEFORE_STOP },
        (pause) => clock.sleep(pause),
      ).catch((error: unknown) => void log(`the sessions cannot be waited for: ${messageOf(error)}`));
      for (const note of ending?.ended.map(describeEnded) ?? []) {
        log(note);
        ended.push(note);
        publish('ended_sessions', ended.join(' '), true);
      }
      // a successor that has stopped answering is left out in the next round
      const isClear = ending?.isClear ?? !successor.busy;
      if (!isClear && waited < LONGEST_BEFORE_STOP + ROLLBACK) continue;
      log(`handing over to ${successor.uuid}: ${await port.handOver(successor.uuid).catch(messageOf)}`);
      return true;
    }
  }

  /** A shutdown would wait for the lost group unseen. A STOP that hangs gets the server restarted, which can then shut down cleanly. */
  async function leaveLostGroup(): Promise<void> {
    const until = clock.now() + LEAVE_TIMEOUT;
    await port.leaveGroup().catch(() => undefined);
    while (status?.state !== 'OFFLINE' && clock.now() < until) await clock.sleep(HOOK_POLL);
  }

  /** No member takes over, so the clients of a pooler wait until this one is back. */
  async function announceStop(): Promise<void> {
    announcement = (await port.announceStop()).ended;
  }

  async function prepareStop(last: Status): Promise<void> {
    const { state, role, total, version } = last;
    if (state === 'ERROR' || lacksMajority(last)) return leaveLostGroup();
    if (state !== 'ONLINE') return;
    if (role !== 'PRIMARY')
      return (sessions.demotedFor() ?? Number.POSITIVE_INFINITY) <= JUST_DEMOTED ? drain() : undefined;
    if (!canHandOver(version)) {
      if (total <= 1) return;
      // the others elect a primary within a second after this one has left, but up to 11 s after a SIGTERM (measured on 5.7)
      log('leaving the group, so that another member becomes the primary');
      return port.leaveGroup();
    }
    const began = clock.now();
    // the commit of a scheduled event would hold up the shutdown for a minute
    await port.stopEventScheduler().catch(() => undefined);
    if (total <= 1) return announceStop();
    // A Mysql that is deleted or hibernates ends all its members at the same moment. A handover to a member that is leaving stalls the group, and
    // each member then waits 30 s for it. Clients are served meanwhile
    await clock.sleep(OTHERS_LEAVE);
    await ((await handOver(began)) ? drain() : announceStop());
  }

  function begin(): void {
    if (!status || isStopping || !port.isStopRequested()) return;
    isStopping = true;
    stop = prepareStop(status)
      .finally(beforeStop)
      .finally(() => {
        isStopping = false;
        port.confirmStop();
      })
      .catch((error: unknown) => log(`the handover has failed: ${messageOf(error)}`));
  }

  return {
    task(tick) {
      // a server that has started again needs a handover of its own
      if (!isStopping && tick.connection !== status?.connection) stop = undefined;
      status = tick;
      begin();
    },
    async finish() {
      const until = clock.now() + HOOK_TIMEOUT;
      // the hook does not wait for an agent whose server is down
      for (begin(); !stop && status?.state !== 'DOWN' && clock.now() < until; begin())
        await clock.sleep(HOOK_POLL);
      await stop;
      await announcement;
    },
  };
}

/**
 * Hands the primary role to another ONLINE member before the pod terminates, so that clients see a switchover
 * instead of a failover. The server's preStop hook requests this and waits. The handover takes a bounded
 * time, and no failure keeps the pod from terminating.
 */
import {
  describeEnded,
  killOverdueBlockers,
  type ServerSessions,
} from '../../mysql/activity/kill-overdue-switchover-blockers.ts';
import {
  activitiesBlocking,
  MAX_WAIT_BEFORE_STOP_SECONDS,
} from '../../mysql/activity/session-grace-period.ts';
import { supportsSetAsPrimary } from '../../mysql/dialect-for-version.ts';
import { messageOf } from '../../util/error-message.ts';
import { withTimeout } from '../../util/with-timeout.ts';
import type { Sessions } from './close-sessions-on-demotion.ts';
import { type Context, lacksMajority, type Status, type Task } from './task-types.ts';

export interface Secondary {
  readonly uuid: string;
  /** The name of the member's pod. */
  readonly name: string;
  readonly sessions: ServerSessions;
}

export interface HandoverPort {
  isStopRequested(): boolean;
  /** Lets the preStop hook return, after which the server shuts down. */
  confirmStop(): void;
  stopEventScheduler(): Promise<void>;
  leaveGroup(): Promise<void>;
  /** Returns whether this member is the primary, and the secondaries that are ONLINE. */
  view(): Promise<{ readonly isPrimary: boolean; readonly secondaries: readonly Secondary[] }>;
  /** Returns the seconds that sessions get to finish before they are killed for the switchover. */
  gracePeriod(): number;
  readonly self: Omit<Secondary, 'uuid'>;
  /**
   * Signals the poolers to hold their clients until the server shuts down, at which point `ended` resolves.
   */
  announceStop(): Promise<{ readonly ended?: Promise<unknown> | undefined }>;
  /** Makes the member with this server_uuid the primary, and returns the server's message. */
  handOver(successor: string): Promise<string>;
}

export interface Handover {
  readonly task: Task;
  /** Returns true once the preStop hook has announced that the server will shut down. */
  isTerminating(): boolean;
  /**
   * Called after SIGTERM. Resolves when any handover has finished and the agent may exit. The agent's main
   * loop must keep running until then.
   */
  finish(): Promise<void>;
}

/** The delay before a handover, in which other members that are also terminating can leave the group. */
const OTHERS_LEAVE_MS = 2_000;
/**
 * For this long after its demotion, a terminating member still drains its sessions. A rollout deletes the old
 * primary right after the switchover.
 */
const JUST_DEMOTED_MS = 10_000;
/**
 * The extra time that a switchover waits for killed sessions to roll back, beyond
 * MAX_WAIT_BEFORE_STOP_SECONDS.
 */
const ROLLBACK_SECONDS = 4;
/** The interval between checks for sessions that block the switchover. */
const SESSIONS_POLL_MS = 500;
/**
 * Lags within this tolerance count as equal. Members are queried one after another, and the choice of
 * successor must not change with each poll.
 */
const SAME_LAG_SECONDS = 2;
const LEAVE_TIMEOUT_MS = 15_000;
const DRAINS = 6;
const DRAIN_INTERVAL_MS = 500;
/**
 * How long the agent waits for the preStop hook's request after SIGTERM. The kubelet
 * sends the same SIGTERM when it replaces only the agent. When the pod terminates, the hook starts at the
 * same moment, but may be slow on a busy node.
 */
const HOOK_TIMEOUT_MS = 5_000;
const HOOK_POLL_MS = 25;

export function switchingOverBeforeStop(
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
   * Delays the shutdown while the Services switch to the new primary, because a server that is shutting down
   * accepts connections and never responds. A terminating pod gets no label updates, so this closes all
   * application sessions repeatedly for a fixed time, including idle pooled ones.
   */
  async function drain(): Promise<void> {
    let closed: Promise<void> | undefined;
    for (let left = DRAINS; left > 0; left -= 1) {
      await clock.sleep(DRAIN_INTERVAL_MS);
      closed = sessions.closeAll().catch(() => undefined);
    }
    await withTimeout(closed, DRAIN_INTERVAL_MS, undefined, clock);
  }

  /**
   * Chooses the next primary: the first secondary that could take writes at once, or else the one with the
   * least lag. A secondary that cannot be queried counts as ready, so this never rejects.
   */
  async function choose(
    secondaries: readonly Secondary[],
  ): Promise<{ uuid: string; busy?: Secondary } | undefined> {
    const behind: { secondary: Secondary; seconds: number }[] = [];
    for (const secondary of secondaries) {
      const activities = await secondary.sessions.activities().catch(() => []);
      if (activitiesBlocking('promotion', activities).length === 0) return { uuid: secondary.uuid };
      const applying = activities.filter(({ kind }) => kind === 'backlog' || kind === 'ddl');
      behind.push({ secondary, seconds: Math.max(0, ...applying.map(({ seconds }) => seconds)) });
    }
    const least = Math.min(...behind.map(({ seconds }) => seconds));
    const busy = behind.find(({ seconds }) => seconds <= least + SAME_LAG_SECONDS)?.secondary;
    return busy && { uuid: busy.uuid, busy };
  }

  /**
   * Waits for the sessions that block a switchover, while clients continue to write, and then switches over.
   * Returns false if no other member is left to take over.
   */
  async function handOver(began: number): Promise<boolean> {
    const ended: string[] = [];
    for (; ; await clock.sleep(SESSIONS_POLL_MS)) {
      const { isPrimary, secondaries } = await port.view();
      if (!isPrimary) return secondaries.length > 0;
      const successor = await choose(secondaries);
      if (!successor) return false;
      const waited = (clock.now() - began) / 1_000;
      const ending = await killOverdueBlockers(
        [
          ...(successor.busy ? [{ ...successor.busy, change: 'promotion' } as const] : []),
          { ...port.self, change: 'demotion' },
        ],
        { gracePeriod: port.gracePeriod(), waited, isFinal: waited >= MAX_WAIT_BEFORE_STOP_SECONDS },
        (pause) => clock.sleep(pause),
      ).catch(
        (error: unknown) =>
          void log(`could not check for sessions that block the switchover: ${messageOf(error)}`, 'warn'),
      );
      for (const description of ending?.ended.map(describeEnded) ?? []) {
        log(description, 'warn');
        ended.push(description);
        publish('ended_sessions', ended.join(' '), true);
      }
      // If the check for blocking sessions has failed, switch over only to a successor that was ready. One
      // that was lagging or blocked may have stopped responding, so the next iteration chooses again.
      const isClear = ending?.isClear ?? !successor.busy;
      if (!isClear && waited < MAX_WAIT_BEFORE_STOP_SECONDS + ROLLBACK_SECONDS) continue;
      await port.handOver(successor.uuid).then(
        (answer) => log(`handing over to ${successor.uuid}: ${answer}`),
        (error: unknown) => log(`handing over to ${successor.uuid}: ${messageOf(error)}`, 'warn'),
      );
      return true;
    }
  }

  /**
   * Runs STOP GROUP_REPLICATION before the shutdown of a member whose group has lost its majority. Leaving
   * such a group may hang. The agent cannot detect that during a shutdown, but it does detect the hung
   * statement and restarts the server, which can then shut down cleanly.
   */
  async function leaveLostGroup(): Promise<void> {
    const until = clock.now() + LEAVE_TIMEOUT_MS;
    await port.leaveGroup().catch(() => undefined);
    while (status?.state !== 'OFFLINE' && clock.now() < until) await clock.sleep(HOOK_POLL_MS);
  }

  /**
   * Announces the shutdown when no member takes over, so that the pooler's clients wait until this member is
   * back.
   */
  async function announceStop(): Promise<void> {
    announcement = (await port.announceStop()).ended;
  }

  async function prepareStop(last: Status): Promise<void> {
    const { state, role, total, version } = last;
    if (state === 'ERROR' || lacksMajority(last)) return leaveLostGroup();
    if (state !== 'ONLINE') return;
    if (role !== 'PRIMARY')
      return (sessions.demotedFor() ?? Number.POSITIVE_INFINITY) <= JUST_DEMOTED_MS ? drain() : undefined;
    if (!supportsSetAsPrimary(version)) {
      if (total <= 1) return;
      // The other members elect a primary within a second after this one leaves, but take up to 11 s after a
      // plain SIGTERM (measured on MySQL 5.7).
      log('leaving the group, so that another member becomes the primary');
      return port.leaveGroup();
    }
    const began = clock.now();
    // Stop the event scheduler first, because the commit of a scheduled event would delay the shutdown by a
    // minute.
    await port.stopEventScheduler().catch(() => undefined);
    if (total <= 1) return announceStop();
    // Deletion or hibernation stops all members at once. A handover to a member that is leaving stalls the
    // group, and each member then waits 30 s. So let those members leave first, while this one still serves
    // clients.
    await clock.sleep(OTHERS_LEAVE_MS);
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
      .catch((error: unknown) => log(`the handover has failed: ${messageOf(error)}`, 'warn'));
  }

  return {
    task(tick) {
      // If the server has restarted, the earlier handover no longer counts, and the next stop needs a new
      // one.
      if (!isStopping && tick.connection !== status?.connection) stop = undefined;
      status = tick;
      begin();
    },
    isTerminating: () => stop !== undefined,
    async finish() {
      const until = clock.now() + HOOK_TIMEOUT_MS;
      // Stop waiting if the server is down, because the preStop hook does not wait for a handover then.
      for (begin(); !stop && status?.state !== 'DOWN' && clock.now() < until; begin())
        await clock.sleep(HOOK_POLL_MS);
      await stop;
      await announcement;
    },
  };
}

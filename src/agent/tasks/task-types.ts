/**
 * Defines a task of the member agent, and the status and context that it receives. Tasks do no I/O
 * themselves: each acts through an interface called its port (docs/design/agent.md).
 */

import type { ValueName, Values } from '../../mysql/agent-protocol/agent-published-values.ts';
import type { MemberRole, MemberState } from '../../mysql/members-interface.ts';
import type { Log } from '../../util/log-types.ts';

/**
 * The server's own view of its state and its group. It is read at the start of each tick, which is one
 * iteration of the agent's main loop.
 */
export interface Status {
  /**
   * The member's state, or DOWN if the server did not respond, which may only mean that it is slow. A
   * standalone member appears as the ONLINE primary of a group of one.
   */
  readonly state: MemberState | 'DOWN';
  readonly role: MemberRole | undefined;
  /** The number of members in this server's group view. */
  readonly total: number;
  readonly unreachable: number;
  /** True if another member in this server's group view is ONLINE. */
  readonly hasOnlinePeer?: boolean;
  /** The number of other members that are ONLINE in this server's group view. */
  readonly onlinePeers?: number;
  readonly standalone: boolean;
  /** True if this member has been elected primary, but has not applied its backlog yet. */
  readonly isTakingOver?: boolean;
  /** True if this member catches up outside its group (docs/adr/0058). Its state is then OFFLINE. */
  readonly isCatchingUp?: boolean;
  /** The server's @@version, or an empty string while it is DOWN. */
  readonly version: string;
  /**
   * A counter that increases each time the agent reconnects. A change means that the server may have
   * restarted.
   */
  readonly connection: number;
}

export interface Tick extends Status {
  /** The monotonic time in milliseconds (`Clock.now`) at which the server's status was read. */
  readonly now: number;
  /**
   * True in the first iteration of the agent's loop and every fifth after it, when tasks also run their less
   * frequent checks.
   */
  readonly isFull: boolean;
}

/**
 * A function that the agent calls in each iteration of its main loop, about once a second. The pod becomes
 * unready if the loop stalls, so anything that may block must run in a `Background`. If a task throws, the
 * error is logged and the task runs again in the next iteration.
 */
export type Task = (tick: Tick) => void | Promise<void>;

export const isPrimary = ({ state, role }: Status): boolean => state === 'ONLINE' && role === 'PRIMARY';

/**
 * Wraps a task so that it is skipped while a newly elected primary applies its backlog, because the data is
 * out of date until then.
 */
export const skipDuringTakeover =
  (task: Task): Task =>
  (tick) =>
    tick.isTakingOver ? undefined : task(tick);

export const lacksMajority = ({ total, unreachable }: Status): boolean =>
  unreachable > 0 && unreachable * 2 >= total;

/** The source of time for the tasks. All values are in milliseconds. */
export interface Clock {
  /** Returns a monotonic time, which is meaningful only within this process. */
  now(): number;
  /** Returns the wall-clock time in milliseconds since the epoch. */
  date(): number;
  /** Waits for `duration` milliseconds. Rejects if the signal is aborted. */
  sleep(duration: number, signal?: AbortSignal): Promise<void>;
}

/**
 * A stored value that survives a restart of the agent, but not the pod. Agents of later releases read it too,
 * so its format must stay compatible.
 */
export interface Remembered<Value> {
  get(): Value | undefined;
  set(value: Value | undefined): void;
}

export interface Context {
  readonly clock: Clock;
  /** The base interval in milliseconds for retries and repeated checks, from which backoffs start. */
  readonly repeat: number;
  readonly log: Log;
  /**
   * Publishes a value for the reconciler, or removes it if `value` is undefined. With `shouldNotify`, a
   * change also notifies the reconciler.
   */
  publish<Name extends ValueName>(name: Name, value: Values[Name] | undefined, shouldNotify?: boolean): void;
  published<Name extends ValueName>(name: Name): Values[Name] | undefined;
  /**
   * Sends an event to the reconciler at the end of this iteration of the agent's loop, which triggers a
   * reconcile.
   */
  notify(): void;
  /**
   * Returns the stored value with this name, which survives agent restarts. The value must be serializable as
   * JSON.
   */
  remembered<Value>(name: string): Remembered<Value>;
}

/**
 * The maximum delay between retries. It is long so that a problem that needs a human does not keep the
 * reconciler from scaling to zero.
 */
export const MAX_BACKOFF_MS = 300_000;

export const doubledBackoff = (backoff: number): number => Math.min(2 * backoff, MAX_BACKOFF_MS);

/**
 * The error for a server or container that is temporarily unreachable. It is not logged, because the next
 * status shows the outage.
 */
export { Disconnected } from '../../errors.ts';

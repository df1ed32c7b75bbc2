/** What every task of the member agent is given. Tasks do no I/O of their own: each acts through a port (docs/design/agent.md). */
import type { MemberRole, MemberState } from '../../mysql/members.ts';
import type { ValueName, Values } from '../../mysql/protocol/values.ts';

/** How the server describes itself, read once a tick. */
export interface Status {
  /** DOWN: it did not answer, which a slow server does too. A standalone member is the ONLINE primary of a group of one. */
  readonly state: MemberState | 'DOWN';
  readonly role: MemberRole | undefined;
  /** Members in its view. */
  readonly total: number;
  readonly unreachable: number;
  /** True if another member in its view is ONLINE. */
  readonly hasOnlinePeer?: boolean;
  readonly standalone: boolean;
  /** It is the elected primary, and has not applied its backlog yet. */
  readonly isTakingOver?: boolean;
  /** `SELECT @@version`; empty while DOWN. */
  readonly version: string;
  /** Goes up with each new session of the agent. The server may have restarted in between. */
  readonly connection: number;
}

export interface Tick extends Status {
  /** `Clock.now` when the status was read. */
  readonly now: number;
  /** Every fifth tick, the first one included, also does the rarer checks. */
  readonly isFull: boolean;
}

/** Readiness depends on the ticks, so whatever may block runs in a `Background`. A task that throws is logged, and runs again in the next tick. */
export type Task = (tick: Tick) => void | Promise<void>;

export const isPrimary = ({ state, role }: Status): boolean => state === 'ONLINE' && role === 'PRIMARY';

/** For a task that acts on a primary's data, which are out of date until it has taken over. */
export const afterTakeover =
  (task: Task): Task =>
  (tick) =>
    tick.isTakingOver ? undefined : task(tick);

export const lacksMajority = ({ total, unreachable }: Status): boolean =>
  unreachable > 0 && unreachable * 2 >= total;

/** Milliseconds. */
export interface Clock {
  /** Never goes back, and means nothing to another process. */
  now(): number;
  /** Since the epoch. */
  date(): number;
  /** Rejects when the signal ends it. */
  sleep(duration: number, signal?: AbortSignal): Promise<void>;
}

/** One value that outlives the agent, but not the pod. A later release reads it too. */
export interface Remembered<Value> {
  get(): Value | undefined;
  set(value: Value | undefined): void;
}

export interface Context {
  readonly clock: Clock;
  /** Milliseconds until something is first tried again. */
  readonly repeat: number;
  log(message: string): void;
  /** Undefined withdraws the value. With `isNews`, a change notifies the operator. */
  publish<Name extends ValueName>(name: Name, value: Values[Name] | undefined, isNews?: boolean): void;
  published<Name extends ValueName>(name: Name): Values[Name] | undefined;
  /** Notifies the operator at the end of this tick. */
  notify(): void;
  /** The value must be JSON. */
  remembered<Value>(name: string): Remembered<Value>;
}

/** Milliseconds. Trouble that waits for a person must not keep the function awake. */
export const LONGEST_BACKOFF = 300_000;

export const doubled = (backoff: number): number => Math.min(2 * backoff, LONGEST_BACKOFF);

/** The server or its container cannot be asked just now. The next status tells that, so it is not logged. */
export { Disconnected } from '../../errors.ts';

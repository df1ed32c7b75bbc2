/**
 * The state machine that schedules a follower's checks of replication from its source: the states, their
 * transitions, and when a check is due.
 */
import { isDeepStrictEqual } from 'node:util';
import type { FollowSettings } from '../../../mysql/config/follow-settings-codec.ts';
import type { Tick } from '../task-types.ts';
import type { EndReason } from './replicate-and-promote.ts';

/** The task waits for the member to be ONLINE. It begins in this state, and returns to it after an error. */
interface Idle {
  readonly kind: 'idle';
}

/** A series of checks is in progress: one check is running, or the next one is scheduled. */
interface Checking<Follower> {
  readonly kind: 'checking';
  /** The object that runs all checks of this series. */
  readonly follower: Follower;
  /** The member's role when the series began. */
  readonly role: Tick['role'];
  /** The settings that the latest check used. */
  readonly settings: FollowSettings | undefined;
  /** When the latest check started, by `Clock.now`. */
  readonly startedAt: number;
  /** When the next check is due. It is infinite while a check is running. */
  readonly dueAt: number;
}

/** The member needs no replication channel, so the checks have stopped. */
interface Ended {
  readonly kind: 'ended';
  readonly reason: EndReason;
  /**
   * The member's role when the checks stopped. They resume when the role changes, unless they stopped for
   * lack of settings.
   */
  readonly role: Tick['role'];
}

export type TaskState<Follower> = Idle | Checking<Follower> | Ended;

export type TaskEvent<Follower> =
  | ({ readonly kind: 'checkStarted' } & Omit<Checking<Follower>, 'kind' | 'dueAt'>)
  /**
   * The settings of spec.follow were read again, between two checks that run back to back in the background.
   */
  | { readonly kind: 'settingsRead'; readonly settings: FollowSettings | undefined }
  /** A check has finished, and the next one is due `intervalMs` after its start. */
  | { readonly kind: 'checkFinished'; readonly intervalMs: number }
  | { readonly kind: 'checkFailed' }
  | { readonly kind: 'checksEnded'; readonly reason: EndReason }
  | { readonly kind: 'memberNotOnline' };

export const IDLE: Idle = { kind: 'idle' };

/** Returns the state after an event. An event that does not apply to the state leaves it unchanged. */
export function transition<Follower>(
  state: TaskState<Follower>,
  event: TaskEvent<Follower>,
): TaskState<Follower> {
  if (state.kind === 'checking') return transitionFromChecking(state, event);
  if (event.kind === 'checkStarted') return { ...event, kind: 'checking', dueAt: Infinity };
  // A member that rejoins is checked again, because a clone may have brought a channel with it.
  return event.kind === 'memberNotOnline' ? IDLE : state;
}

function transitionFromChecking<Follower>(
  state: Checking<Follower>,
  event: TaskEvent<Follower>,
): TaskState<Follower> {
  switch (event.kind) {
    case 'checkStarted':
      return { ...state, settings: event.settings, startedAt: event.startedAt, dueAt: Infinity };
    case 'settingsRead':
      return { ...state, settings: event.settings };
    case 'checkFinished':
      return { ...state, dueAt: state.startedAt + event.intervalMs };
    case 'checkFailed':
      return IDLE;
    case 'checksEnded':
      return {
        kind: 'ended',
        reason: event.reason,
        role: event.reason === 'secondary' ? 'SECONDARY' : state.role,
      };
    case 'memberNotOnline':
      // Keep checking although the member has left the group, because the next check must drop its
      // replication channel.
      return state;
  }
}

/**
 * Returns whether a check should start, given that none is running. `readSettings` reads files, so it is
 * called only when the result depends on it.
 */
export function isCheckDue(
  state: TaskState<unknown>,
  tick: Pick<Tick, 'state' | 'role' | 'now'>,
  readSettings: () => FollowSettings | undefined,
): boolean {
  switch (state.kind) {
    case 'idle':
      return tick.state === 'ONLINE';
    case 'checking':
      return tick.now >= state.dueAt || !isDeepStrictEqual(readSettings(), state.settings);
    case 'ended':
      if (tick.state !== 'ONLINE') return false;
      return state.reason === 'noSettings' ? readSettings() !== undefined : tick.role !== state.role;
  }
}

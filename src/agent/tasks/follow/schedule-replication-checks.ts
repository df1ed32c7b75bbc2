/**
 * Schedules a member's checks of replication from spec.follow, and reports the channel's state and the
 * comparison with the source to the reconciler. A check runs after each change of role, and repeatedly while
 * the member is the primary.
 */

import { followerChannelStatusCodec } from '../../../mysql/agent-protocol/follower-channel-status-codec.ts';
import type { FollowSettings } from '../../../mysql/config/follow-settings-codec.ts';
import { Background } from '../background-runner.ts';
import type { Context, Task, Tick } from '../task-types.ts';
import { PromotionGate } from './block-promotion-on-differences.ts';
import type { FollowPort } from './io-interface.ts';
import { type EndReason, Follower } from './replicate-and-promote.ts';
import { IDLE, isCheckDue, type TaskState, transition } from './replication-check-state-machine.ts';
import { killingIfDeadlocked } from './restart-on-applier-deadlock.ts';

/**
 * The interval of the agent's main loop. A check that is due sooner repeats in the background, without
 * waiting for the loop.
 */
const TICK_MS = 1_000;

export function schedulingReplicationChecks(context: Context, port: FollowPort): Task {
  const checks = new Background<number | EndReason>();
  /** The channel state that this member last published as the primary, in its published text format. */
  const remembered = context.remembered<string>('follow');
  const lastReport = () => followerChannelStatusCodec.read(remembered.get() ?? '');
  /**
   * Holds back a promotion until the data has been compared with the source. It is kept across failed checks,
   * because the comparison may have taken hours.
   */
  const gate = new PromotionGate(context, port.rows);
  const watchForDeadlock = killingIfDeadlocked(context, port);
  let group: string | undefined;
  let connection = 0;
  /** The numbers of members, unreachable members and pods when the last check began. */
  let membership = '';
  const membershipAt = ({ total, unreachable }: Tick) => `${total} ${unreachable} ${port.replicas()}`;
  let state: TaskState<Follower> = IDLE;

  async function check(
    follower: Follower,
    initialSettings: FollowSettings | undefined,
    signal: AbortSignal,
  ): Promise<number | EndReason> {
    let settings = initialSettings;
    for (;;) {
      const next = await follower.check(settings);
      if (typeof next !== 'number' || next >= TICK_MS) return next;
      await context.clock.sleep(next, signal);
      settings = port.settings();
      state = transition(state, { kind: 'settingsRead', settings });
    }
  }

  function publish({ role }: Tick): void {
    const report = state.kind === 'checking' ? state.follower.report : undefined;
    if (role !== 'PRIMARY') forget();
    else if (report) {
      remembered.set(followerChannelStatusCodec.write(report));
      context.publish('follow', report, true);
      context.publish('comparison', gate.report, true);
    }
  }

  function forget(shouldNotify = false): void {
    gate.end();
    remembered.set(undefined);
    context.publish('follow', undefined, shouldNotify);
    context.publish('comparison', undefined);
  }

  function finish(end: EndReason, { role }: Tick): void {
    state = transition(state, { kind: 'checksEnded', reason: end });
    context.publish('holds_joins', undefined, true);
    if (end === 'promoted') {
      // Publish the final reports, so that the status keeps the differences that existed at the cutover.
      if (role === 'PRIMARY') {
        context.publish('follow', lastReport());
        context.publish('comparison', gate.report);
      }
      gate.end();
      context.notify();
      return;
    }
    forget(end === 'noSettings');
  }

  /** Handles the result of the background check, if one has finished, and rethrows its error. */
  function collectResult(tick: Tick): void {
    const result = checks.take();
    if (!result) return;
    if (!result.ok) {
      state = transition(state, { kind: 'checkFailed' });
      context.publish('follow', undefined, true);
      throw result.error;
    }
    if (typeof result.value === 'number')
      state = transition(state, { kind: 'checkFinished', intervalMs: result.value });
    else finish(result.value, tick);
  }

  function isDue(tick: Tick): boolean {
    // While parallel workers may be running, check at once when the membership changes. They can deadlock
    // with a join, and an expelled member rejoins by itself even though the reconciler holds back joins.
    if (context.published('holds_joins') && membershipAt(tick) !== membership) return true;
    return isCheckDue(state, tick, () => port.settings());
  }

  function startCheck(tick: Tick, groupName: string): void {
    const follower =
      state.kind === 'checking' ? state.follower : new Follower(context, port, groupName, lastReport(), gate);
    const settings = port.settings();
    state = transition(state, {
      kind: 'checkStarted',
      follower,
      role: tick.role,
      settings,
      startedAt: tick.now,
    });
    membership = membershipAt(tick);
    checks.start((signal) => check(follower, settings, signal));
  }

  function handleNewConnection(tick: Tick): void {
    group = port.followerGroup();
    connection = tick.connection;
    // Notify the reconciler after a reconnect. It reads the channel's state from the agent's session, so a
    // reconcile that ran while the agent had no session has missed that state.
    if (context.published('follow')) context.notify();
  }

  return (tick) => {
    if (tick.state === 'DOWN') return;
    if (tick.connection !== connection) handleNewConnection(tick);
    if (!group) return;
    publish(tick);
    if (state.kind === 'checking') watchForDeadlock(tick);
    collectResult(tick);
    if (tick.state !== 'ONLINE') state = transition(state, { kind: 'memberNotOnline' });
    if (!checks.isRunning && isDue(tick)) startCheck(tick, group);
  };
}

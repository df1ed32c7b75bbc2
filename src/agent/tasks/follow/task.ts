/** On a member of a follower: checks after each change of its role, goes on checking while it is the primary, and publishes `follow` and `comparison`. */
import { isDeepStrictEqual } from 'node:util';
import type { FollowSettings } from '../../../mysql/config/follow-settings.ts';
import { follow } from '../../../mysql/protocol/follow.ts';
import { Background } from '../background.ts';
import type { Context, Task, Tick } from '../task.ts';
import { killingIfDeadlocked } from './deadlock.ts';
import { type End, Follower } from './follower.ts';
import type { FollowPort } from './port.ts';
import { PromotionGate } from './promotion-gate.ts';

/** Milliseconds. A shorter pause does not wait for a tick. */
const TICK = 1_000;

export function following(context: Context, port: FollowPort): Task {
  const checks = new Background<number | End>();
  /** The last report of this member as the primary, as it was published. */
  const remembered = context.remembered<string>('follow');
  const lastReport = () => follow.read(remembered.get() ?? '');
  /** It outlives a check that fails, as it may have taken hours. */
  const gate = new PromotionGate(context, port.rows);
  const watchForDeadlock = killingIfDeadlocked(context, port);
  let group: string | undefined;
  let connection = 0;
  /** The group and its pods when the last check began. */
  let membership = '';
  const membershipAt = ({ total, unreachable }: Tick) => `${total} ${unreachable} ${port.replicas()}`;
  let follower: Follower | undefined;
  let settings: FollowSettings | undefined;
  let [startedAt, dueAt] = [0, 0];
  /** Why the checks have ended, and in which role they had begun. */
  let ended: End | undefined;
  let checkedAs: Tick['role'];

  async function check(one: Follower, signal: AbortSignal): Promise<number | End> {
    for (;;) {
      const next = await one.check(settings);
      if (typeof next !== 'number' || next >= TICK) return next;
      await context.clock.sleep(next, signal);
      settings = port.settings();
    }
  }

  function publish({ role }: Tick): void {
    const report = follower?.report;
    if (role !== 'PRIMARY') forget();
    else if (report) {
      remembered.set(follow.write(report));
      context.publish('follow', report, true);
      context.publish('comparison', gate.report, true);
    }
  }

  function forget(isNews = false): void {
    gate.end();
    remembered.set(undefined);
    context.publish('follow', undefined, isNews);
    context.publish('comparison', undefined);
  }

  function finish(end: End, { role }: Tick): void {
    [follower, ended] = [undefined, end];
    context.publish('holds_joins', undefined, true);
    if (end === 'promoted') {
      // the status keeps what differed at the cutover
      if (role === 'PRIMARY') {
        context.publish('follow', lastReport());
        context.publish('comparison', gate.report);
      }
      gate.end();
      context.notify();
      return;
    }
    if (end === 'secondary') checkedAs = 'SECONDARY';
    forget(end === 'noSettings');
  }

  function isDue(tick: Tick): boolean {
    const { state, role, now } = tick;
    // an expelled member rejoins without asking
    if (context.published('holds_joins') && membershipAt(tick) !== membership) return true;
    if (follower) return now >= dueAt || !isDeepStrictEqual(port.settings(), settings);
    if (state !== 'ONLINE') ended = undefined;
    if (ended === 'noSettings') return port.settings() !== undefined;
    return state === 'ONLINE' && (!ended || role !== checkedAs);
  }

  return (tick) => {
    if (tick.state === 'DOWN') return;
    if (tick.connection !== connection) {
      [connection, group] = [tick.connection, port.followerGroup()];
      // the operator may have asked while there was no session to tell it
      if (context.published('follow')) context.notify();
    }
    if (!group) return;
    publish(tick);
    if (follower) watchForDeadlock(tick);

    const result = checks.take();
    if (result?.ok === false) {
      follower = undefined;
      context.publish('follow', undefined, true);
      throw result.error;
    }
    if (typeof result?.value === 'number') dueAt = startedAt + result.value;
    else if (result) finish(result.value, tick);
    if (checks.isRunning || !isDue(tick)) return;

    if (!follower) [ended, checkedAs] = [undefined, tick.role];
    const one = follower ?? new Follower(context, port, group, lastReport(), gate);
    [follower, settings, startedAt] = [one, port.settings(), tick.now];
    membership = membershipAt(tick);
    checks.start((signal) => check(one, signal));
  };
}

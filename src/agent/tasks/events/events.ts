/**
 * Scheduled events follow the primary (docs/adr/0028). A secondary stores enabled and disabled events alike. So the primary records the enabled ones
 * in a replicated table, and its successor enables those.
 */

import { messageOf } from '../../../util/message-of.ts';
import { Background } from '../background.ts';
import { type Context, doubled, type Task, type Tick } from '../task.ts';
import { claimEvents } from './claim.ts';
import type { EventsPort } from './port.ts';

/** Milliseconds for a new primary. Sooner, a run that the former primary has just started would be due here too. */
const TAKEOVER_DELAY = 2_000;
/** Milliseconds for a secondary. The primary goes first, and mostly leaves nothing to do. */
const HANDOVER_DELAY = 5_000;
/** With more events than this, only full ticks read them. */
const FEW_EVENTS = 20;

export function managingEvents(context: Context, port: EventsPort): Task {
  const { clock, log, repeat } = context;
  const work = new Background<boolean>();
  let membership = '';
  /** What the last check in this role has found. */
  let seen: string | undefined;
  let retryAt: number | undefined;
  let [count, backoff] = [0, repeat];

  async function checkPrimary({ isFull }: Tick): Promise<void> {
    if (count > FEW_EVENTS && !isFull) return;
    const summary = await port.summary();
    if (summary.isReadOnly || summary.checksum === seen) return;
    const isNew = seen === undefined;
    [seen, count] = [summary.checksum, summary.count];
    if (count > 0) work.start((signal) => synchronize(isNew, signal));
  }

  async function synchronize(isNew: boolean, signal: AbortSignal): Promise<boolean> {
    if (isNew) await clock.sleep(TAKEOVER_DELAY, signal);
    const own = port.own(signal);
    if (!(await own.hasRecord())) {
      if ((await port.enabled(signal)).length === 0) return true;
      await own.createRecord();
    }
    return claimEvents(context, own, await own.updateRecord(), signal);
  }

  /** A former primary may have enabled events that it never recorded, and a clone has those of its donor. Replication enables none, so one check is enough. */
  async function checkSecondary(): Promise<void> {
    if (seen !== undefined) return;
    if (await port.hasEnabled()) work.start(handOver);
    seen = '';
  }

  async function handOver(signal: AbortSignal): Promise<boolean> {
    await clock.sleep(HANDOVER_DELAY, signal);
    const enabled = await port.enabled(signal);
    if (enabled.length === 0) return true;
    const primary = await port.primary(signal);
    if (!primary) return false;
    if (!(await primary.hasRecord())) await primary.createRecord();
    return claimEvents(context, primary, enabled, signal);
  }

  function takeResult(now: number): void {
    const result = work.take();
    if (!result) return;
    if (!result.ok) log(`scheduled events could not be checked: ${messageOf(result.error)}`);
    if (result.ok && result.value) backoff = repeat;
    else [retryAt, backoff] = [now + backoff, doubled(backoff)];
  }

  return (tick) => {
    const { state, role, now } = tick;
    const current = `${state} ${role}`;
    if (current !== membership) {
      work.cancel();
      [membership, seen, retryAt, count] = [current, undefined, undefined, 0];
    }
    if (state !== 'ONLINE' || !port.isSupported() || work.isRunning) return;
    takeResult(now);
    if (retryAt !== undefined && now >= retryAt) [seen, retryAt] = [undefined, undefined];
    return role === 'PRIMARY' ? checkPrimary(tick) : checkSecondary();
  };
}

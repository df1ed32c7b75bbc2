/**
 * Closes application sessions when a member is demoted or drops out of its group, because pools keep their
 * connections and a Service routes only new ones. It first waits for the role label to change, or the clients
 * would reconnect to the same member.
 */

import { countWithNoun } from '../../util/count-with-noun.ts';
import { Background } from './background-runner.ts';
import { type Context, isPrimary, type Status, type Task } from './task-types.ts';

export interface SessionsPort {
  /** The time in milliseconds that kube-proxy may need to act on a label change. */
  readonly routeLag: number;
  /**
   * Returns the pod's role label from the downward API. It is empty if the pod has no such label, and
   * undefined if the file is not mounted.
   */
  roleLabel(): string | undefined;
  /**
   * Returns how many writes the server has refused because it is read-only, or undefined if it does not count
   * errors.
   */
  refusedWrites(): Promise<number | undefined>;
  /**
   * Closes all application sessions, or those with a refused write, and returns their number. It closes none
   * on a writable server.
   */
  closeSessions(which: 'all' | 'refused', signal?: AbortSignal): Promise<number>;
}

export interface Sessions {
  readonly task: Task;
  /**
   * Returns the milliseconds since this member stopped being the primary, or undefined if it has not been
   * demoted in this pod.
   */
  demotedFor(): number | undefined;
  /**
   * Closes the sessions whose writes were refused as read-only, regardless of the role label. Routing may lag
   * behind the label, and a terminating pod gets no label updates.
   */
  closeRefusedWriters(): Promise<void>;
  closeAll(signal?: AbortSignal): Promise<void>;
}

/** The lowest of three levels of service that a member can offer: nothing, reads, or also writes. */
const NOTHING = 0;
const READS = 1;
const WRITES = 2;
const rankOf = (status: Status): number =>
  isPrimary(status) ? WRITES : status.state === 'ONLINE' ? READS : NOTHING;
const rankOfLabel = (label: string): number =>
  label === 'primary' ? WRITES : label === 'secondary' ? READS : NOTHING;

/**
 * How long a member outside its group waits for its role label to be removed before it closes sessions
 * anyway, because its data grows stale.
 */
const LABEL_TIMEOUT_MS = 5_000;
const LABEL_POLL_MS = 50;

interface ServiceLevel {
  readonly serves: number;
  /** The highest level of service (nothing, reads or writes) that the member's open sessions may expect. */
  readonly promised: number;
  /** When the member last stopped being the primary, by `Clock.date`. */
  readonly demotedAt?: number;
}

export function closingSessions(context: Context, port: SessionsPort): Sessions {
  const { clock, log } = context;
  const remembered = context.remembered<ServiceLevel>('service');
  let service = remembered.get() ?? { serves: NOTHING, promised: NOTHING };
  const closing = new Background();
  const closingRefused = new Background();
  let refusals = 0;

  function record(change: Partial<ServiceLevel>): void {
    service = { ...service, ...change };
    remembered.set(service);
  }

  async function close(which: 'all' | 'refused', signal?: AbortSignal): Promise<void> {
    const count = await port.closeSessions(which, signal);
    if (count > 0) log(`closed ${countWithNoun(count, 'session')}, so that clients connect again`, 'warn');
  }

  async function closeAfterRoute(signal: AbortSignal): Promise<void> {
    const { serves } = service;
    const until = serves === NOTHING ? clock.now() + LABEL_TIMEOUT_MS : Number.POSITIVE_INFINITY;
    while (rankOfLabel(port.roleLabel() ?? '') > serves && clock.now() < until)
      await clock.sleep(LABEL_POLL_MS, signal);
    await close('all', signal);
    await clock.sleep(port.routeLag, signal);
    await close('all', signal);
  }

  async function closeRefusedWriters(): Promise<void> {
    if (service.serves === WRITES || service.demotedAt === undefined || closingRefused.isRunning) return;
    const count = (await port.refusedWrites().catch(() => undefined)) ?? refusals;
    if (count === refusals) return;
    refusals = count;
    closingRefused.start((signal) => close('refused', signal));
  }

  const task: Task = async (tick) => {
    // Keep the current state, because a server that has not responded may only be slow.
    if (tick.state === 'DOWN') return;
    const serves = rankOf(tick);
    if (serves !== service.serves) {
      closing.cancel();
      record({ serves, ...(service.serves === WRITES && { demotedAt: clock.date() }) });
    }
    await closeRefusedWriters();
    if (closing.isRunning) return;
    if (closing.take()?.ok) record({ promised: serves });
    const label = serves === WRITES && service.promised === WRITES ? undefined : port.roleLabel();
    if (label === undefined) return;
    const promised = Math.max(service.promised, serves, rankOfLabel(label));
    if (promised !== service.promised) record({ promised });
    if (promised > serves) closing.start(closeAfterRoute);
  };

  return {
    task,
    demotedFor: () => (service.demotedAt === undefined ? undefined : clock.date() - service.demotedAt),
    closeRefusedWriters,
    closeAll: (signal) => close('all', signal),
  };
}

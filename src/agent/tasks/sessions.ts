/**
 * A pool keeps its connections, and a Service routes only new ones. So a member that is demoted, or drops out of its group, closes the sessions of
 * applications. It waits for its role label to go first: until then they would come straight back.
 */
import { Background } from './background.ts';
import { type Context, isPrimary, type Status, type Task } from './task.ts';

export interface SessionsPort {
  /** Milliseconds that kube-proxy may need for a label. */
  readonly routeLag: number;
  /** Of its pod, as the kubelet last told it; empty when it has none. Undefined: the pod is not told. */
  roleLabel(): string | undefined;
  /** How many writes the server has refused as read-only. Undefined: it does not count them. */
  refusedWrites(): Promise<number | undefined>;
  /** Those of applications, and none on a server that takes writes. Resolves with their number. */
  closeSessions(which: 'all' | 'refused', signal?: AbortSignal): Promise<number>;
}

export interface Sessions {
  readonly task: Task;
  /** Milliseconds since it was last the primary. Undefined: it never was in this pod. */
  demotedFor(): number | undefined;
  /** A session whose write was refused waits for no label: a route may be slower, and a terminating pod is not told of labels. */
  closeRefusedWriters(): Promise<void>;
  closeAll(signal?: AbortSignal): Promise<void>;
}

/** What a member can serve, as a rank. */
const [NOTHING, READS, WRITES] = [0, 1, 2];
const rankOf = (status: Status): number =>
  isPrimary(status) ? WRITES : status.state === 'ONLINE' ? READS : NOTHING;
const rankOfLabel = (label: string): number =>
  label === 'primary' ? WRITES : label === 'secondary' ? READS : NOTHING;

/** Milliseconds. Outside the group its data get older and older, also when nobody moves the label. */
const LABEL_TIMEOUT = 5_000;
const LABEL_POLL = 50;

interface Service {
  readonly serves: number;
  /** The most that its sessions may expect. */
  readonly promised: number;
  /** By `Clock.date`. */
  readonly demotedAt?: number;
}

export function closingSessions(context: Context, port: SessionsPort): Sessions {
  const { clock, log } = context;
  const remembered = context.remembered<Service>('service');
  let service = remembered.get() ?? { serves: NOTHING, promised: NOTHING };
  const [closing, closingRefused] = [new Background(), new Background()];
  let refusals = 0;

  function note(change: Partial<Service>): void {
    service = { ...service, ...change };
    remembered.set(service);
  }

  async function close(which: 'all' | 'refused', signal?: AbortSignal): Promise<void> {
    const count = await port.closeSessions(which, signal);
    if (count > 0) log(`closed ${count} sessions, so that their clients connect again`);
  }

  async function closeAfterRoute(signal: AbortSignal): Promise<void> {
    const { serves } = service;
    const until = serves === NOTHING ? clock.now() + LABEL_TIMEOUT : Number.POSITIVE_INFINITY;
    while (rankOfLabel(port.roleLabel() ?? '') > serves && clock.now() < until)
      await clock.sleep(LABEL_POLL, signal);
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
    // perhaps only slow
    if (tick.state === 'DOWN') return;
    const serves = rankOf(tick);
    if (serves !== service.serves) {
      closing.cancel();
      note({ serves, ...(service.serves === WRITES && { demotedAt: clock.date() }) });
    }
    await closeRefusedWriters();
    if (closing.isRunning) return;
    if (closing.take()?.ok) note({ promised: serves });
    const label = serves === WRITES && service.promised === WRITES ? undefined : port.roleLabel();
    if (label === undefined) return;
    const promised = Math.max(service.promised, serves, rankOfLabel(label));
    if (promised !== service.promised) note({ promised });
    if (promised > serves) closing.start(closeAfterRoute);
  };

  return {
    task,
    demotedFor: () => (service.demotedAt === undefined ? undefined : clock.date() - service.demotedAt),
    closeRefusedWriters,
    closeAll: (signal) => close('all', signal),
  };
}

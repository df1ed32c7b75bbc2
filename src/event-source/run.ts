/**
 * Runs the pod of a MysqlSource, which is called a source in this folder. The pod posts the row changes in
 * the binary log to a sink as CloudEvents, and saves its position and status in a ConfigMap.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import { positionIn, reportIn } from '../api/source-record.ts';
import type { Live } from '../kubernetes/client-interface.ts';
import type { Send } from '../kubernetes/request.ts';
import { anySignal } from '../util/any-signal.ts';
import { messageOf } from '../util/error-message.ts';
import type { Log } from '../util/log-types.ts';
import { type FollowerOptions, PrimaryFollower, TIMING } from './follow-primary.ts';
import { Health } from './health.ts';
import { awaitLease, Lease, RELEASED } from './lease.ts';
import { Notifier } from './notifier.ts';
import { Position } from './position.ts';
import { OtherOwner, SourceRecord, TakenOver } from './record.ts';
import type { PodSettings } from './settings-from-env.ts';

export interface RunOptions extends Pick<FollowerOptions, 'timing'> {
  readonly settings: PodSettings;
  readonly api: Send;
  readonly log: Log;
  /**
   * Ends the run. The pod first waits for its open requests to the sink, and saves its position once more.
   */
  readonly signal: AbortSignal;
}

function startIn(record: Live<ConfigMap>): FollowerOptions['start'] {
  if (record.data?.position === undefined) return undefined;
  const position = positionIn(record);
  try {
    if (position) return new Position(position);
  } catch {
    // The saved GTID set cannot be parsed, so the position counts as lost.
  }
  return { lostIn: `${record.metadata.uid} ${record.data.position}` };
}

/**
 * Runs the source until `options.signal` aborts. A single pod throws TakenOver if another pod has saved a
 * position, and Retryable or Permanent if it cannot read or write the ConfigMap at its start or end. With
 * several replicas, the pod goes back to standby instead, and throws only OtherOwner.
 */
export async function runSource(options: RunOptions): Promise<void> {
  const { settings, api, log, signal, timing = TIMING } = options;
  const record = new SourceRecord(api, settings, timing.checkMs);
  const health = new Health(settings, log);
  await using server = createServer(({ url }, response) => {
    response.setHeader('connection', 'close');
    if (url === '/metrics')
      response.setHeader('content-type', 'text/plain; version=0.0.4').end(health.metrics);
    else response.writeHead(health.isReady ? 200 : 503).end();
  });
  await once(server.listen(settings.statusPort, settings.statusHost), 'listening');
  using _ = { [Symbol.dispose]: () => server.closeAllConnections() };
  if (!settings.takesTurns) return await beActive(options, { record, health, loaded: await record.load() });

  const { pod } = settings;
  const onRead = (live: Live<ConfigMap>): void => health.standBy(reportIn(live));
  while (!signal.aborted) {
    const loaded = await awaitLease({ record, pod, durationMs: timing.leaseMs, onRead, signal });
    if (!loaded) return;
    await beActive(options, { record, health, loaded, lease: new Lease(pod, timing.leaseMs) }).catch(
      async (error: unknown) => {
        if (error instanceof OtherOwner) throw error;
        log(`this pod stands by, because ${messageOf(error)}`, 'warn');
        health.standBy(undefined);
        await pause(timing.saveMs);
      },
    );
  }
}

interface Turn {
  readonly record: SourceRecord;
  readonly health: Health;
  /** The ConfigMap as it was just read. */
  readonly loaded: Live<ConfigMap>;
  readonly lease?: Lease;
}

async function beActive(
  { settings, log, signal: ending, timing = TIMING }: RunOptions,
  { record, health, loaded, lease }: Turn,
): Promise<void> {
  health.activate(reportIn(loaded));
  let saving: Promise<unknown> = Promise.resolve();
  let savedReport = '';
  const write = async (leaseValue?: string): Promise<void> => {
    const report = health.reportAt(follower.position);
    await record.save(follower.position?.toJSON(), report, leaseValue);
    savedReport = JSON.stringify(report);
  };
  const inTurn = (work: () => Promise<void>): Promise<void> => {
    const saved = saving.then(work);
    saving = saved.catch(() => undefined);
    return saved;
  };
  const save = (): Promise<void> => inTurn(() => lease?.renew(write) ?? write());
  const follower = new PrimaryFollower({ settings, health, log, start: startIn(loaded), save, timing });
  // Write the ConfigMap before sending any event, so that an earlier pod that still runs gets a conflict at
  // its next write, and stops.
  await save();

  const takenOver = new AbortController();
  const lost = anySignal([takenOver.signal, ...(lease ? [lease.signal] : [])]);
  const signal = anySignal([ending, lost]);
  const following = follower.run(signal);
  const notifier = new Notifier(settings);
  let failure = '';
  while (await pause(timing.saveMs, true, { signal }).catch(() => false)) {
    const before = failure;
    failure = await save().then(
      () => '',
      (error: unknown) => {
        if (error instanceof TakenOver) takenOver.abort(error);
        return messageOf(error);
      },
    );
    if (failure && failure !== before) log(`the position is not recorded: ${failure}`, 'warn');
    // Notify the reconciler of a failed save too, because the ConfigMap may have been deleted, and only the
    // reconciler can create it again.
    notifier.tell(failure || savedReport);
  }
  // Keep renewing the lease until the sink has answered the open requests. Otherwise a standby pod could take
  // over, and its newer events could reach the sink first.
  const renewing = setInterval(() => lease && !lost.aborted && save().catch(() => undefined), timing.saveMs);
  await following;
  clearInterval(renewing);
  lost.throwIfAborted();
  await inTurn(() => write(lease && RELEASED));
}

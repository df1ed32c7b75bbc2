/**
 * Runs a source's pod: it follows the log, records how far it has come, and tells the reconciler its state.
 */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { ConfigMap } from 'kubernetes-types/core/v1.d.ts';
import { refKey } from '../api/object-names-labels-and-ports.ts';
import { eventSourceOf, sourceSubject } from '../api/source.ts';
import { positionIn, reportIn, stopIn } from '../api/source-record.ts';
import type { Live } from '../kubernetes/client-interface.ts';
import type { Send } from '../kubernetes/request.ts';
import { eventHeaders } from '../runtime/event/headers.ts';
import { NOTIFICATION } from '../runtime/event/route-to-mysql.ts';
import { send } from '../runtime/http/send-internal-request.ts';
import { messageOf } from '../util/error-message.ts';
import type { Log } from '../util/log-types.ts';
import { type FollowerOptions, PrimaryFollower, TIMING } from './follow-primary.ts';
import { Health } from './health.ts';
import { Position } from './position.ts';
import { SourceRecord, TakenOver } from './record.ts';
import type { PodSettings } from './settings-from-env.ts';

/** The timeout of a notification, which allows for a cold start, and the wait after one that has failed. */
const NOTIFY_MS = { timeout: 15_000, afterFailure: 10_000 } as const;

export interface RunOptions extends Pick<FollowerOptions, 'timing'> {
  readonly settings: PodSettings;
  readonly api: Send;
  readonly log: Log;
  /** Ends the run, after the event that is on its way and a last record of the position. */
  readonly signal: AbortSignal;
}

function startIn(record: Live<ConfigMap>): FollowerOptions['start'] {
  if (record.data?.position === undefined) return undefined;
  const position = positionIn(record);
  try {
    if (position) return new Position(position);
  } catch {
    // The GTID set is damaged.
  }
  return { lostIn: `${record.metadata.uid} ${record.data.position}` };
}

/**
 * Throws TakenOver if another pod has recorded a position, and Retryable or Permanent if none can be read.
 */
export async function runSource({
  settings,
  api,
  log,
  signal: ending,
  timing = TIMING,
}: RunOptions): Promise<void> {
  const record = new SourceRecord(api, settings, timing.checkMs);
  const loaded = await record.load();
  const health = new Health(settings.pod, log, stopIn(reportIn(loaded)));
  const start = startIn(loaded);
  let saving: Promise<unknown> = Promise.resolve();
  let savedReport = '';
  const save = (): Promise<void> => {
    const saved = saving.then(async () => {
      const { report } = health;
      await record.save(follower.position?.toJSON(), report);
      savedReport = JSON.stringify(report);
    });
    saving = saved.catch(() => undefined);
    return saved;
  };
  const follower = new PrimaryFollower({ settings, health, log, start, save, timing });
  // Claim the record before anything is sent, so that an earlier pod that still runs finds it changed.
  await save();

  await using server = createServer(({ url }, response) => {
    if (url === '/metrics')
      response.setHeader('content-type', 'text/plain; version=0.0.4').end(health.metrics);
    else response.writeHead(health.reason === 'Streaming' ? 200 : 503).end();
  });
  await once(server.listen(settings.statusPort, settings.statusHost), 'listening');

  const takenOver = new AbortController();
  const signal = AbortSignal.any([ending, takenOver.signal]);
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
    // The reconciler also has to hear of a failure, because it creates a deleted ConfigMap again.
    notifier.tell(failure || savedReport);
  }
  await following;
  server.closeAllConnections();
  takenOver.signal.throwIfAborted();
  await save();
}

/** Requests a reconcile of the source whenever its state has changed, until one request has been accepted. */
class Notifier {
  readonly #settings: PodSettings;
  #told = '';
  #isBusy = false;

  constructor(settings: PodSettings) {
    this.#settings = settings;
  }

  tell(state: string): void {
    if (state !== this.#told && !this.#isBusy) void this.#post(state);
  }

  async #post(state: string): Promise<void> {
    const settings = this.#settings;
    this.#isBusy = true;
    const attributes = {
      type: NOTIFICATION,
      source: eventSourceOf(settings),
      subject: refKey(sourceSubject(settings)),
    };
    const response = await send(new URL(settings.notifyUrl), {
      method: 'POST',
      headers: eventHeaders(attributes),
      timeoutMs: NOTIFY_MS.timeout,
    }).catch(() => undefined);
    if (response?.ok) this.#told = state;
    else await pause(NOTIFY_MS.afterFailure, undefined, { ref: false });
    this.#isBusy = false;
  }
}

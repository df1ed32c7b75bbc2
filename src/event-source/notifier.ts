/**
 * Asks the operator to reconcile a source when its state changes, and asks again until the operator accepts.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { refKey } from '../api/object-names-labels-and-ports.ts';
import { eventSourceOf, sourceSubject } from '../api/source.ts';
import { eventHeaders } from '../runtime/event/headers.ts';
import { NOTIFICATION } from '../runtime/event/route-to-mysql.ts';
import { send } from '../runtime/http/send-internal-request.ts';
import type { PodSettings } from './settings-from-env.ts';

/** The timeout of a notification, which allows for a cold start, and the wait after one that has failed. */
const NOTIFY_MS = { timeout: 15_000, afterFailure: 10_000 } as const;

export class Notifier {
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

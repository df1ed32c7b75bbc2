/**
 * Runs a pod's sidecar container as a local process. The sidecar is restarted when it exits, and replaced
 * when its image changes.
 */
import { setTimeout as pause } from 'node:timers/promises';
import type { SidecarState } from '../kubernetes/index.ts';
import { type Container, nextBackoff } from './container-process-group.ts';

export interface SidecarOptions {
  /** Resolves when the pod's directories and ports are set up. */
  readonly isPrepared: Promise<unknown>;
  readonly start: () => Container;
  readonly logTail: () => string;
  readonly graceSeconds: number;
  readonly changed: () => void;
}

export class Sidecar implements SidecarState {
  failure: string | undefined;
  readonly #options: SidecarOptions;
  #image: string | undefined;
  #container: Container | undefined;
  /** The container that was most recently told to stop, which may still be running. */
  #ending: Container | undefined;
  #starts = 0;
  /** Aborted to end the restart loop, when the sidecar is stopped or its image changes. */
  #wanted = new AbortController();
  /**
   * Resolves when the sidecar's current restart loop and all earlier ones have ended. After a change of
   * image, the new container waits for this, so that two never run at once.
   */
  #over: Promise<unknown>;

  constructor(options: SidecarOptions) {
    this.#options = options;
    this.#over = options.isPrepared;
  }

  get isRunning(): boolean {
    return this.#container?.running ?? false;
  }

  get restarts(): number {
    return Math.max(0, this.#starts - 1);
  }

  /**
   * Restarts the sidecar if `image` has changed. Undefined means that there is no usable image, and stops the
   * sidecar.
   */
  runFrom(image: string | undefined): void {
    if (image === this.#image) return;
    this.#image = image;
    void this.end(this.#options.graceSeconds);
    if (!image) return;
    this.#wanted = new AbortController();
    const { signal } = this.#wanted;
    this.#over = this.#over.then(() => this.#keepRunning(signal));
  }

  /** Stops the sidecar with SIGTERM, and with SIGKILL after a grace period of `seconds`. */
  async end(seconds: number): Promise<void> {
    this.#wanted.abort();
    this.#ending = this.#container ?? this.#ending;
    this.#container = undefined;
    this.failure = undefined;
    await Promise.all([this.#ending?.stop(seconds), this.#over]);
  }

  async #keepRunning(signal: AbortSignal): Promise<void> {
    const { start, logTail, changed } = this.#options;
    for (let backoff = 0; !signal.aborted; backoff = nextBackoff(backoff)) {
      const container = start();
      this.#container = container;
      this.#starts += 1;
      changed();
      const code = await container.ended;
      if (signal.aborted) return;
      this.failure = logTail() || `it ended with ${code ?? 'a signal'}`;
      changed();
      await pause(backoff, undefined, { signal }).catch(() => undefined);
    }
  }
}

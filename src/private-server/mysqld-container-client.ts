/**
 * Sends commands, such as to start or stop a Job's temporary mysqld, to scripts/job/serve.sh, which runs in
 * another container of the pod. Each request is written to a file and announced by a line in a named pipe.
 * Only one request runs at a time.
 */

import {
  closeSync,
  constants,
  existsSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Permanent } from '../errors.ts';
import { anySignal } from '../util/any-signal.ts';

const POLL_MS = 50;
const WATCH_MS = 500;
/** How long to wait for the server's container to start. Its image may have to be pulled first. */
const START_TIMEOUT_MS = 600_000;

export class MysqldContainerClient {
  /** Aborted, with the cause, when the server's container exits or the caller aborts. */
  readonly signal: AbortSignal;
  readonly #ended = new AbortController();
  readonly #folder: string;
  readonly #pipe: number;
  readonly #watch: NodeJS.Timeout;

  /** Waits for the server's container and connects to it. `run` is the folder that both containers share. */
  static async open(run: string, signal: AbortSignal): Promise<MysqldContainerClient> {
    const folder = join(run, 'serve');
    for (let waited = 0; !existsSync(join(folder, 'pipe')); waited += POLL_MS) {
      if (waited >= START_TIMEOUT_MS)
        throw new Permanent(`the container of spec.image has not started within ${waited / 1_000} s`);
      await sleep(POLL_MS, undefined, { signal });
    }
    return new MysqldContainerClient(folder, signal);
  }

  private constructor(folder: string, signal: AbortSignal) {
    this.signal = anySignal([signal, this.#ended.signal]);
    this.#folder = folder;
    this.#pipe = this.#openPipe();
    this.#notify();
    this.#watch = setInterval(() => {
      try {
        closeSync(this.#openPipe());
      } catch (error) {
        this.#ended.abort(error);
      }
    }, WATCH_MS);
  }

  /**
   * Sends a request to serve.sh and resolves with its output. A failed request makes the server's container
   * exit.
   */
  async send(...args: readonly string[]): Promise<string> {
    const responseFile = join(this.#folder, 'answer');
    this.signal.throwIfAborted();
    rmSync(responseFile, { force: true });
    const request = join(this.#folder, 'request');
    writeFileSync(`${request}.new`, args.map((word) => `${word}\0`).join(''), { mode: 0o600 });
    renameSync(`${request}.new`, request);
    this.#notify();
    while (!existsSync(responseFile)) {
      await sleep(POLL_MS);
      this.signal.throwIfAborted();
    }
    return readFileSync(responseFile, 'utf8').trimEnd();
  }

  /** Closes the pipe, which makes the server's container kill its processes and exit. */
  close(): void {
    clearInterval(this.#watch);
    this.#ended.abort();
    closeSync(this.#pipe);
  }

  #notify(): void {
    try {
      writeSync(this.#pipe, '\n');
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  /**
   * Opens the pipe for writing. This fails if the pipe has no reader (fifo(7)), which shows that serve.sh has
   * exited.
   */
  #openPipe(): number {
    try {
      return openSync(join(this.#folder, 'pipe'), constants.O_WRONLY | constants.O_NONBLOCK);
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  #failure(cause: unknown): Permanent {
    const message = readFileSync(join(this.#folder, 'failure'), 'utf8');
    return new Permanent(message || 'the container of the private server has ended', { cause });
  }
}

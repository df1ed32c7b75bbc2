/** The program's end of scripts/job/serve.sh: a request is a file, and a line in the pipe announces it. One at a time. */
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

const POLL_MS = 50;
const WATCH_MS = 500;
/** The image of the other container may have to be pulled. */
const START_TIMEOUT_MS = 600_000;

export class Requests {
  /** Aborted, with the reason, when the other container has ended. */
  readonly signal: AbortSignal;
  readonly #ended = new AbortController();
  readonly #folder: string;
  readonly #pipe: number;
  readonly #watch: NodeJS.Timeout;

  /** Waits for the other container. `run`: the folder that both share. */
  static async open(run: string, signal: AbortSignal): Promise<Requests> {
    const folder = join(run, 'serve');
    for (let waited = 0; !existsSync(join(folder, 'pipe')); waited += POLL_MS) {
      if (waited >= START_TIMEOUT_MS)
        throw new Permanent(`the container of spec.image has not started within ${waited / 1_000} s`);
      await sleep(POLL_MS, undefined, { signal });
    }
    return new Requests(folder, signal);
  }

  private constructor(folder: string, signal: AbortSignal) {
    this.signal = AbortSignal.any([signal, this.#ended.signal]);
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

  /** Resolves with what the request has printed. One that fails ends the other container. */
  async ask(...words: readonly string[]): Promise<string> {
    const answer = join(this.#folder, 'answer');
    this.signal.throwIfAborted();
    rmSync(answer, { force: true });
    const request = join(this.#folder, 'request');
    writeFileSync(`${request}.new`, words.map((word) => `${word}\0`).join(''), { mode: 0o600 });
    renameSync(`${request}.new`, request);
    this.#notify();
    while (!existsSync(answer)) {
      await sleep(POLL_MS);
      this.signal.throwIfAborted();
    }
    return readFileSync(answer, 'utf8').trimEnd();
  }

  /** Ends the other container, and kills what runs there. */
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

  /** Fails when nobody reads the pipe (fifo(7)). */
  #openPipe(): number {
    try {
      return openSync(join(this.#folder, 'pipe'), constants.O_WRONLY | constants.O_NONBLOCK);
    } catch (cause) {
      throw this.#failure(cause);
    }
  }

  #failure(cause: unknown): Permanent {
    const said = readFileSync(join(this.#folder, 'failure'), 'utf8');
    return new Permanent(said || 'the container of the private server has ended', { cause });
  }
}

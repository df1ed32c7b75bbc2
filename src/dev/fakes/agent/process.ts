/**
 * Simulates one process of a member's agent, which runs the real tasks in the real loop. A test can kill the
 * process before or after any call to a port.
 */
import { ticking } from '../../../agent/tasks/loop.ts';
import { Publisher } from '../../../agent/tasks/publisher.ts';
import { type Clock, type Context, Disconnected, type Tick } from '../../../agent/tasks/task.ts';
import { sessionPort } from './ports/agent-session.ts';
import type { AgentPod } from './ports/pod.ts';
import { agentTasksOf } from './tasks.ts';

/** The moment just before or after an agent calls a port, at which a test may kill the agent. */
export interface AgentStep {
  /** The names of the port and the method, such as `api.patchPod`. */
  readonly call: string;
  readonly when: 'before' | 'after';
  readonly args: readonly unknown[];
  /** The call's return value or error. It is only set after the call. */
  readonly result?: unknown;
}

export interface ProcessOptions {
  readonly pod: AgentPod;
  /** The files in which the agent keeps state across its restarts, as JSON text by name. */
  readonly remembered: Map<string, string>;
  /** Milliseconds between two ticks of a real agent. */
  readonly period: number;
  readonly log: (message: string) => void;
  /** Called before and after each call to a port. The callback may kill the process. */
  readonly onStep: ((step: AgentStep) => void) | undefined;
}

/** Every fifth tick is a full one, which also runs the less frequent checks, as in the real agent. */
const TICKS_PER_FULL = 5;
const TICKS_PER_REPEAT = 10;
const SECOND = 1_000;
/**
 * A sleep up to this long counts as polling, and lasts until the next tick instead. Polling can find
 * something new only after a change, and a tick follows every change.
 */
const MAX_POLL_MS = 100;

export class AgentProcess {
  /** Runs the agent's graceful shutdown, as SIGTERM does. */
  readonly finish: () => Promise<void>;
  readonly #options: ProcessOptions;
  /** Callbacks that wake the polling tasks at the next tick. */
  readonly #polls: (() => void)[] = [];
  readonly #newLoop: () => () => Promise<Tick>;
  #loop: (() => Promise<Tick>) | undefined;
  #fullAt = 0;
  #isAlive = true;

  constructor(options: ProcessOptions) {
    this.#options = options;
    const { pod, period, log } = options;
    const publisher = new Publisher();
    const { publish, published, notify } = publisher;
    const context: Context = {
      clock: this.#clock(),
      repeat: TICKS_PER_REPEAT * period,
      log: (message) => void (this.#isAlive && log(message)),
      publish,
      published,
      notify,
      remembered: (name) => this.#remembered(name),
    };
    const session = this.#instrumentPort('session', sessionPort(pod));
    const { tasks, finish } = agentTasksOf(context, publisher, {
      pod,
      session,
      port: (name, port) => this.#instrumentPort(name, port),
    });
    this.finish = () => finish().catch((error) => this.#rethrowIfAlive(error));
    this.#newLoop = () => ticking(context, session, tasks);
  }

  async tick(mustBeFull: boolean): Promise<void> {
    const { pod, period } = this.#options;
    for (const wake of this.#polls.splice(0)) wake();
    // If a full tick fell into the pause since the last tick, make up for it by starting a new loop, whose
    // first tick is always full.
    if (!this.#loop || mustBeFull || pod.model.now - this.#fullAt > TICKS_PER_FULL * period)
      this.#loop = this.#newLoop();
    try {
      const { isFull, now } = await this.#loop();
      if (isFull) this.#fullAt = now;
    } catch (error) {
      this.#rethrowIfAlive(error);
    }
  }

  /**
   * Kills the process: its further calls to ports have no effect, and its sleeps never end. Requests that it
   * has already sent still arrive.
   */
  kill(): void {
    this.#isAlive = false;
    this.#options.pod.server.published = {};
  }

  /**
   * Rethrows an error unless the process was killed, in which case every call to a port is expected to throw.
   */
  #rethrowIfAlive(error: unknown): void {
    if (this.#isAlive) throw error;
  }

  #clock(): Clock {
    const { model } = this.#options.pod;
    const now = () => model.now;
    const sleep: Clock['sleep'] = (duration, signal) =>
      new Promise((resolve, reject) => {
        const wake = (): void => {
          if (!this.#isAlive) return;
          if (signal?.aborted) reject(signal.reason);
          else resolve();
        };
        if (duration <= MAX_POLL_MS) this.#polls.push(wake);
        else model.after((duration * model.times.tick) / SECOND, wake);
      });
    return { now, date: now, sleep };
  }

  #remembered<Value>(name: string) {
    const { remembered, pod } = this.#options;
    const { write } = this.#instrumentPort(`remembered.${name}`, {
      write(text: string | undefined): void {
        if (text === undefined) remembered.delete(name);
        else remembered.set(name, text);
        pod.acted();
      },
    });
    return {
      get: (): Value | undefined => {
        const text = remembered.get(name);
        return text === undefined ? undefined : JSON.parse(text);
      },
      set(value: Value | undefined): void {
        const text: string | undefined = JSON.stringify(value);
        if (text !== remembered.get(name)) write(text);
      },
    };
  }

  #instrumentPort<Port extends object>(name: string, port: Port): Port {
    const members = Object.entries(port).map(([key, member]) => [
      key,
      typeof member === 'function' ? this.#instrumentCall(`${name}.${key}`, member) : member,
    ]);
    return Object.fromEntries(members);
  }

  #instrumentCall(call: string, go: (...args: unknown[]) => unknown): (...args: unknown[]) => unknown {
    const { onStep } = this.#options;
    const reportStep = (when: AgentStep['when'], args: unknown[], result?: unknown): void => {
      if (this.#isAlive) onStep?.({ call, when, args, result });
    };
    return (...args) => {
      reportStep('before', args);
      if (!this.#isAlive) throw new Disconnected('the agent was killed');
      const result = go(...args);
      if (!onStep) return result;
      const after = (outcome: unknown) => reportStep('after', args, outcome);
      // Observe the promise but return the original, so that `onStep` does not change the order in which
      // tasks resume.
      if (result instanceof Promise) result.then(after, after);
      else after(result);
      return result;
    };
  }
}

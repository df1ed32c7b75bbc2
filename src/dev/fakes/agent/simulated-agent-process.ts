/**
 * Simulates one process of a member's agent, which runs the real tasks in the real loop. The tasks reach
 * MySQL, files and Kubernetes through interfaces called ports, and a test can kill the process before or
 * after any call to one.
 */

import { Publisher } from '../../../agent/tasks/publish-values-for-reconciler.ts';
import { loopIterationRunner } from '../../../agent/tasks/run-loop-iteration.ts';
import { type Clock, type Context, Disconnected, type Tick } from '../../../agent/tasks/task-types.ts';
import type { AgentPod } from './ports/agent-pod-interface.ts';
import { sessionPort } from './ports/member-status-session.ts';
import { agentTasksOf } from './task-list.ts';

/**
 * The moment just before or after an agent calls out to MySQL, a file or Kubernetes. A test may kill the
 * agent at any such moment.
 */
export interface AgentStep {
  /** The interface and method that the agent calls, such as `api.patchPod`. */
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
  /** The normal interval between two iterations of the agent's main loop, in milliseconds. */
  readonly period: number;
  readonly log: (message: string) => void;
  /**
   * Called before and after each of the agent's calls to MySQL, a file or Kubernetes. The callback may kill
   * the process.
   */
  readonly onStep: ((step: AgentStep) => void) | undefined;
}

/**
 * As in the real agent, every fifth iteration (tick) of the main loop is a full one, which also runs the less
 * frequent checks.
 */
const TICKS_PER_FULL = 5;
const TICKS_PER_REPEAT = 10;
const SECOND = 1_000;
/**
 * A task that sleeps for at most this long is assumed to be polling, and is instead woken by the next
 * iteration of the agent's main loop. The task misses nothing, because every change in the simulation
 * triggers such an iteration.
 */
const MAX_POLL_MS = 100;

export class AgentProcess {
  /** Runs the agent's graceful shutdown, as SIGTERM does. */
  readonly finish: () => Promise<void>;
  readonly #options: ProcessOptions;
  /**
   * Callbacks that wake the tasks that sleep between two polls. The next iteration of the agent's main loop
   * calls them.
   */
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
    this.#newLoop = () => loopIterationRunner(context, session, tasks);
  }

  async tick(mustBeFull: boolean): Promise<void> {
    const { pod, period } = this.#options;
    for (const wake of this.#polls.splice(0)) wake();
    // The simulation skips iterations of the loop while nothing changes, so the less frequent checks may be
    // overdue. If so, start a new loop, whose first iteration always runs them.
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
   * Kills the simulated process: its further calls to MySQL, files and Kubernetes throw, and its sleeps never
   * end. Requests that it has already sent still arrive.
   */
  kill(): void {
    this.#isAlive = false;
    this.#options.pod.server.published = {};
  }

  /**
   * Rethrows an error unless the simulated process was killed. Errors are expected after a kill, because the
   * tasks' code keeps running while all of its I/O throws.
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

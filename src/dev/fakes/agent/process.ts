/** One process of a modelled member's agent: the real tasks in the real loop. It can be killed at any call of a port. */
import { ticking } from '../../../agent/tasks/loop.ts';
import { Publisher } from '../../../agent/tasks/publisher.ts';
import { type Clock, type Context, Disconnected, type Tick } from '../../../agent/tasks/task.ts';
import { memberOf } from './member.ts';
import type { Pod } from './ports/pod.ts';
import { sessionPort } from './ports/session.ts';

/** A moment just before or after a call of a port. */
export interface AgentStep {
  /** `routing.patchPod`. */
  readonly call: string;
  readonly when: 'before' | 'after';
  readonly args: readonly unknown[];
  /** Of a call that has ended: its value or its error. */
  readonly result?: unknown;
}

export interface ProcessOptions {
  readonly pod: Pod;
  /** What the run folder holds, as JSON by name. */
  readonly remembered: Map<string, string>;
  /** Milliseconds between two ticks of a real agent. */
  readonly period: number;
  readonly log: (message: string) => void;
  /** It may kill the process. */
  readonly onStep: ((step: AgentStep) => void) | undefined;
}

/** As in the real loop. */
const TICKS_PER_FULL = 5;
const TICKS_PER_REPEAT = 10;
const SECOND = 1_000;
/** Milliseconds. A task that sleeps so briefly polls, and can find something new only after a change, which a tick follows. */
const LONGEST_POLL = 100;

export class AgentProcess {
  /** SIGTERM. */
  readonly finish: () => Promise<void>;
  readonly #options: ProcessOptions;
  /** Sleeps that end with the next tick. */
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
    const session = this.#inSteps('session', sessionPort(pod));
    const { tasks, finish } = memberOf(context, publisher, {
      pod,
      session,
      port: (name, port) => this.#inSteps(name, port),
    });
    this.finish = () => finish().catch((error) => this.#failWith(error));
    this.#newLoop = () => ticking(context, session, tasks);
  }

  async tick(mustBeFull: boolean): Promise<void> {
    const { pod, period } = this.#options;
    for (const wake of this.#polls.splice(0)) wake();
    // if a full tick was among those that were left out, this one makes up for it: a loop begins with one
    if (!this.#loop || mustBeFull || pod.model.now - this.#fullAt > TICKS_PER_FULL * period)
      this.#loop = this.#newLoop();
    try {
      const { isFull, now } = await this.#loop();
      if (isFull) this.#fullAt = now;
    } catch (error) {
      this.#failWith(error);
    }
  }

  /** From now on its calls have no effect and its sleeps no end. What it has sent still arrives. */
  kill(): void {
    this.#isAlive = false;
    this.#options.pod.server.published = {};
  }

  /** The calls of a killed process throw. */
  #failWith(error: unknown): void {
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
        if (duration <= LONGEST_POLL) this.#polls.push(wake);
        else model.after((duration * model.times.tick) / SECOND, wake);
      });
    return { now, date: now, sleep };
  }

  #remembered<Value>(name: string) {
    const { remembered, pod } = this.#options;
    const { write } = this.#inSteps(`remembered.${name}`, {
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

  #inSteps<Port extends object>(name: string, port: Port): Port {
    const members = Object.entries(port).map(([key, member]) => [
      key,
      typeof member === 'function' ? this.#stepped(`${name}.${key}`, member) : member,
    ]);
    return Object.fromEntries(members);
  }

  #stepped(call: string, go: (...args: unknown[]) => unknown): (...args: unknown[]) => unknown {
    const { onStep } = this.#options;
    const pass = (when: AgentStep['when'], args: unknown[], result?: unknown): void => {
      if (this.#isAlive) onStep?.({ call, when, args, result });
    };
    return (...args) => {
      pass('before', args);
      if (!this.#isAlive) throw new Disconnected('the agent was killed');
      const result = go(...args);
      if (!onStep) return result;
      const after = (outcome: unknown) => pass('after', args, outcome);
      // beside the promise and not in its way, so that a run is the same with and without `onStep`
      if (result instanceof Promise) result.then(after, after);
      else after(result);
      return result;
    };
  }
}

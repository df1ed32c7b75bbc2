/** One process of a modelled member's agent: the real tasks in the real loop. It can be killed at any call of a port. */
import { ticking } from '../../../agent/tasks/loop.ts';
import { Publisher } from '../../../agent/tasks/publisher.ts';
import { type Clock, type Context, Disconnected, type Task, type Tick } from '../../../agent/tasks/task.ts';
import { memberTasks } from './member.ts';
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

export class AgentProcess {
  readonly #options: ProcessOptions;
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
    const tasks: Record<string, Task> = memberTasks(context, publisher, {
      pod,
      session,
      port: (name, port) => this.#inSteps(name, port),
    });
    this.#newLoop = () => ticking(context, session, tasks);
  }

  async tick(): Promise<void> {
    const { pod, period } = this.#options;
    // if a full tick was among those that were left out, this one makes up for it: a loop begins with one
    if (!this.#loop || pod.model.now - this.#fullAt > TICKS_PER_FULL * period) this.#loop = this.#newLoop();
    try {
      const { isFull, now } = await this.#loop();
      if (isFull) this.#fullAt = now;
    } catch (error) {
      if (this.#isAlive) throw error;
    }
  }

  /** From now on its calls have no effect and its sleeps no end. What it has sent still arrives. */
  kill(): void {
    this.#isAlive = false;
    this.#options.pod.server.published = {};
  }

  #clock(): Clock {
    const { model } = this.#options.pod;
    const now = () => model.now;
    const sleep: Clock['sleep'] = (duration, signal) =>
      new Promise((resolve, reject) => {
        model.after(duration, () => {
          if (!this.#isAlive) return;
          if (signal?.aborted) reject(signal.reason);
          else resolve();
        });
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
    const pass = (when: AgentStep['when'], args: unknown[], result?: unknown): unknown => {
      if (this.#isAlive) onStep?.({ call, when, args, result });
      if (!this.#isAlive) throw new Disconnected('the agent was killed');
      return result;
    };
    return (...args) => {
      pass('before', args);
      const result = go(...args);
      // promises are most of the cost of a tick
      if (!onStep) return result;
      if (!(result instanceof Promise)) return pass('after', args, result);
      return result.then(
        (value) => pass('after', args, value),
        (error) => Promise.reject(pass('after', args, error)),
      );
    };
  }
}

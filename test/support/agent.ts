/** Runs one task of the member agent in virtual time, against a fake port that the test provides. */
import { Publisher } from '../../src/agent/tasks/publish-values-for-reconciler.ts';
import type { Context, Status, Task } from '../../src/agent/tasks/task-types.ts';
import { VirtualTime } from '../../src/dev/fakes/time/virtual-time.ts';

const ONLINE = {
  state: 'ONLINE',
  total: 3,
  unreachable: 0,
  standalone: false,
  version: '8.4.2',
  connection: 1,
} as const;
export const PRIMARY: Status = { ...ONLINE, role: 'PRIMARY' };
export const SECONDARY: Status = { ...ONLINE, role: 'SECONDARY' };
export const STANDALONE: Status = { ...PRIMARY, total: 1, standalone: true };
export const OFFLINE: Status = { ...ONLINE, state: 'OFFLINE', role: undefined, total: 1 };
export const CATCHING_UP: Status = { ...OFFLINE, isCatchingUp: true };
export const DOWN: Status = { ...OFFLINE, state: 'DOWN', total: 0, version: '' };

const drained = () => new Promise(setImmediate);

export class TaskRun {
  readonly time = new VirtualTime(Date.UTC(2026, 0, 1));
  readonly logged: string[] = [];
  /** The level of each line in `logged`. */
  readonly levels: string[] = [];
  publisher = new Publisher();
  readonly #make: (context: Context, publisher: Publisher) => Task;
  readonly #memory = new Map<string, unknown>();
  #task: Task | undefined;
  #count = 0;

  constructor(make: (context: Context, publisher: Publisher) => Task) {
    this.#make = make;
  }

  /**
   * Imitates a killed agent. Only the values that the task has saved for a restart survive, and its pending
   * sleeps never end.
   */
  restart(): void {
    this.publisher = new Publisher();
    this.#task = undefined;
    this.#count = 0;
  }

  /** Runs the task `count` times, a virtual second apart. Its background work continues between the ticks. */
  async ticks(count: number, status: Status): Promise<void> {
    this.#task ??= this.#make(this.#context(), this.publisher);
    for (let left = count; left > 0; left -= 1) {
      await this.#task({ ...status, now: this.time.now, isFull: this.#count++ % 5 === 0 });
      await this.pass(1_000);
    }
  }

  async pass(duration: number): Promise<void> {
    const until = this.time.now + duration;
    await drained();
    for (let next = this.time.next; next !== undefined && next <= until; next = this.time.next) {
      this.time.advance(next);
      await drained();
    }
    this.time.advance(until);
  }

  #context(): Context {
    const { time, publisher } = this;
    const { publish, published, notify } = publisher;
    const sleep = (duration: number, signal?: AbortSignal) =>
      new Promise<void>((resolve, reject) => {
        time.after(duration, () => {
          if (this.publisher !== publisher) return;
          if (signal?.aborted) reject(signal.reason);
          else resolve();
        });
      });
    return {
      clock: { now: () => time.now, date: () => time.now, sleep },
      repeat: 10_000,
      log: (message, level = 'info') => {
        this.logged.push(message);
        this.levels.push(level);
      },
      publish,
      published,
      notify,
      remembered: <Value>(name: string) => ({
        get: () => structuredClone(this.#memory.get(name)) as Value | undefined,
        set: (value: Value | undefined) => void this.#memory.set(name, structuredClone(value)),
      }),
    };
  }
}

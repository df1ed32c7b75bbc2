/** Shares the workers among namespaces, so that the stalled work of one does not hold up the others. */

export interface WorkerLimits {
  /** Workers that any namespace may fill. */
  readonly concurrency: number;
  /** Further workers, only for namespaces that have none. Default: 0. */
  readonly reservedWorkers?: number;
}

export class Workers<Task> {
  readonly #shared: number;
  readonly #all: number;
  /** By namespace, in the order of their turns. No list is empty. */
  readonly #waiting = new Map<string, Task[]>();
  /** The namespace of each busy worker. */
  readonly #busy: string[] = [];
  #size = 0;

  constructor({ concurrency, reservedWorkers = 0 }: WorkerLimits) {
    this.#shared = concurrency;
    this.#all = concurrency + reservedWorkers;
  }

  /** Tasks that run or wait. */
  get size(): number {
    return this.#size;
  }

  get busy(): number {
    return this.#busy.length;
  }

  /** Workers without a task, the reserved ones included. */
  get idle(): number {
    return this.#all - this.#busy.length;
  }

  add(namespace: string, task: Task): void {
    const tasks = this.#waiting.get(namespace) ?? [];
    tasks.push(task);
    this.#waiting.set(namespace, tasks);
    this.#size += 1;
  }

  /** A task that may start now. It has a worker until `release`. */
  take(): Task | undefined {
    if (this.#busy.length >= this.#all) return undefined;
    const next = this.#leastServed();
    if (!next) return undefined;
    const { namespace, tasks, workers } = next;
    if (workers > 0 && this.#busy.length >= this.#shared) return undefined;
    this.#waiting.delete(namespace);
    if (tasks.length > 1) this.#waiting.set(namespace, tasks);
    this.#busy.push(namespace);
    return tasks.shift();
  }

  release(namespace: string): void {
    this.#busy.splice(this.#busy.indexOf(namespace), 1);
    this.#size -= 1;
  }

  #leastServed(): Candidate<Task> | undefined {
    let least: Candidate<Task> | undefined;
    for (const [namespace, tasks] of this.#waiting) {
      const workers = this.#busy.filter((one) => one === namespace).length;
      if (!least || workers < least.workers) least = { namespace, tasks, workers };
      if (workers === 0) break;
    }
    return least;
  }
}

interface Candidate<Task> {
  readonly namespace: string;
  readonly tasks: Task[];
  readonly workers: number;
}

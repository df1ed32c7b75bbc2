/** Shares the workers among namespaces, so that the stalled work of one does not hold up the others. */

export interface WorkerLimits {
  /** The number of shared workers, all of which one namespace may occupy. */
  readonly concurrency: number;
  /** The number of additional workers for namespaces that have no running task. The default is 0. */
  readonly reservedWorkers?: number;
}

export class Workers<Task> {
  readonly #shared: number;
  readonly #all: number;
  /** The waiting tasks by namespace, with the namespaces in round-robin order. No list is empty. */
  readonly #waiting = new Map<string, Task[]>();
  /** The namespace of each busy worker. */
  readonly #busy: string[] = [];
  #size = 0;

  constructor({ concurrency, reservedWorkers = 0 }: WorkerLimits) {
    this.#shared = concurrency;
    this.#all = concurrency + reservedWorkers;
  }

  /** The number of tasks that are running or waiting. */
  get size(): number {
    return this.#size;
  }

  get busy(): number {
    return this.#busy.length;
  }

  /** The number of workers without a task, including the reserved ones. */
  get idle(): number {
    return this.#all - this.#busy.length;
  }

  add(namespace: string, task: Task): void {
    const tasks = this.#waiting.get(namespace) ?? [];
    tasks.push(task);
    this.#waiting.set(namespace, tasks);
    this.#size += 1;
  }

  /**
   * Returns the next task that may start now, if any. The task occupies a worker until `release` is called.
   */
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

/**
 * Each Mysql has an entry of its own. An entry runs one reconcile at a time; all events that arrive during a reconcile share the one after it. The entries of
 * different Mysqls run side by side, up to a limit. When a reconcile asks for a requeue, its entry plans one; an event resets the count of requeues.
 */
import { keyOfJob, namespaceOfJob, type QueueJob } from '../event/queue-job.ts';
import {
  forRequeue,
  type LastReconcile,
  NO_REQUEUES,
  nextRequeue,
  type RequeueCounts,
  type RequeuePolicy,
} from './requeue.ts';
import type { ReconcileResult } from './result.ts';
import { type Later, later as onTheClock } from './timer.ts';
import { type WorkerLimits, Workers } from './workers.ts';

export interface QueueOptions extends RequeuePolicy, WorkerLimits {
  /** Runs one reconcile; rejects only for errors that nobody expects. */
  readonly run: (job: QueueJob, trigger: string, trace?: string) => Promise<ReconcileResult>;
  readonly later?: Later;
}

/** After so many times without news the API is read all the same: it may tell of something that no event did. */
const MOST_PEEKS = 10;
/** Milliseconds. */
const PEEK_DEADLINE = 2_000;
/** Peeks that may run while reconciles have all workers. */
const RESERVED_PEEKS = 2;

interface Waiting {
  readonly trigger: string;
  readonly trace: string | undefined;
  readonly end: PromiseWithResolvers<ReconcileResult>;
}

interface Entry {
  readonly job: QueueJob;
  /** The next reconcile, if one is wanted and has not begun; `trigger` and `trace` are of the first event that asked for it. */
  waiting: Waiting | undefined;
  running: boolean;
  requeues: RequeueCounts;
  /** Times in a row that only the members were asked. */
  peeks: number;
  /** Cancels the planned requeue. */
  callOff: (() => void) | undefined;
}

/** A requeue that is due, and asks the members alone. */
interface Peek {
  readonly entry: Entry;
  readonly last: LastReconcile;
  isCalledOff: boolean;
}

export class Queue {
  readonly #options: QueueOptions;
  readonly #later: Later;
  readonly #entries = new Map<string, Entry>();
  readonly #workers: Workers<Entry>;
  readonly #peeks: Workers<Peek>;
  #closing = false;
  readonly #idle = Promise.withResolvers<void>();

  constructor(options: QueueOptions) {
    this.#options = options;
    this.#workers = new Workers(options);
    this.#peeks = new Workers(options);
    this.#later = options.later ?? onTheClock;
  }

  /** Resolves with the first reconcile that begins after this call. All events of a Mysql that wait for its next reconcile share that reconcile. */
  enqueue(job: QueueJob, trigger: string, trace?: string): Promise<ReconcileResult> {
    const entry = this.#entry(job);
    entry.requeues = NO_REQUEUES;
    return this.#want(entry, trigger, trace);
  }

  /** Passes that run or wait for a place. */
  get size(): number {
    return this.#workers.size;
  }

  /** Plans no more requeues; resolves when no reconcile runs and none waits. */
  async drain(): Promise<void> {
    this.#closing = true;
    for (const entry of this.#entries.values()) entry.callOff?.();
    this.#settleIdle();
    await this.#idle.promise;
  }

  #entry(job: QueueJob): Entry {
    const key = keyOfJob(job);
    const known = this.#entries.get(key);
    if (known) return known;
    const entry = {
      job,
      waiting: undefined,
      running: false,
      requeues: NO_REQUEUES,
      peeks: 0,
      callOff: undefined,
    };
    this.#entries.set(key, entry);
    return entry;
  }

  #want(entry: Entry, trigger: string, trace?: string): Promise<ReconcileResult> {
    entry.callOff?.();
    entry.callOff = undefined;
    if (!entry.waiting) {
      entry.waiting = { trigger, trace, end: Promise.withResolvers<ReconcileResult>() };
      if (!entry.running) this.#workers.add(namespaceOfJob(entry.job), entry);
    }
    const { promise } = entry.waiting.end;
    this.#fillPlaces();
    return promise;
  }

  #fillPlaces(): void {
    for (let entry = this.#workers.take(); entry; entry = this.#workers.take()) void this.#run(entry);
    // Each peek has a connection to every member, so they too are limited. No reconcile waits for one
    while (this.#peeks.busy < Math.max(RESERVED_PEEKS, this.#workers.idle)) {
      const peek = this.#peeks.take();
      if (!peek) return;
      if (peek.isCalledOff) this.#peeks.release(namespaceOfJob(peek.entry.job));
      else void this.#peek(peek);
    }
  }

  async #run(entry: Entry): Promise<void> {
    const { waiting } = entry;
    if (!waiting) return;
    entry.waiting = undefined;
    entry.running = true;
    entry.peeks = 0;
    let result: ReconcileResult | undefined;
    try {
      result = await this.#options.run(entry.job, waiting.trigger, waiting.trace);
      waiting.end.resolve(result);
    } catch (error) {
      waiting.end.reject(error);
    }
    entry.running = false;
    this.#workers.release(namespaceOfJob(entry.job));
    if (entry.waiting) this.#workers.add(namespaceOfJob(entry.job), entry);
    else this.#requeue(entry, result && forRequeue(result));
    this.#fillPlaces();
    this.#settleIdle();
  }

  #requeue(entry: Entry, result: LastReconcile | undefined): void {
    const next = result && !this.#closing ? nextRequeue(result, entry.requeues, this.#options) : undefined;
    if (!result || !next) {
      this.#entries.delete(keyOfJob(entry.job));
      return;
    }
    entry.requeues = next;
    entry.callOff = this.#later(next.after, () => this.#reconcileOrPeek(entry, result));
  }

  /** Asks the members first, when the last reconcile can. A whole reconcile follows on news, and now and then without. */
  #reconcileOrPeek(entry: Entry, last: LastReconcile): void {
    entry.peeks += 1;
    if (!last.hasNews || entry.peeks >= MOST_PEEKS) {
      this.#reconcileAgain(entry);
      return;
    }
    const peek: Peek = { entry, last, isCalledOff: false };
    entry.callOff = () => {
      peek.isCalledOff = true;
    };
    this.#peeks.add(namespaceOfJob(entry.job), peek);
    this.#fillPlaces();
  }

  async #peek(peek: Peek): Promise<void> {
    const { entry, last } = peek;
    const hasNews = await last.hasNews?.(AbortSignal.timeout(PEEK_DEADLINE)).catch(() => true);
    this.#peeks.release(namespaceOfJob(entry.job));
    // an event that came meanwhile has its own reconcile
    if (!peek.isCalledOff) {
      if (hasNews) this.#reconcileAgain(entry);
      else this.#requeue(entry, last);
    }
    this.#fillPlaces();
  }

  #reconcileAgain(entry: Entry): void {
    // nobody awaits this reconcile, and its failure is in the log
    this.#want(entry, 'look again').catch(() => undefined);
  }

  #settleIdle(): void {
    if (this.#closing && this.size === 0) this.#idle.resolve();
  }
}

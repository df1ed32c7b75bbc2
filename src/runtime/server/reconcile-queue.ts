/**
 * The work queue, which has one entry for each Mysql. An entry runs one reconcile at a time, and all events
 * that arrive meanwhile are merged into the next one. Different entries run concurrently, up to a limit. An
 * entry schedules a requeue if its reconcile requests one, and each event resets the count of requeues.
 */
import { keyOfJob, namespaceOfJob, type QueueJob } from '../event/queue-job-types.ts';
import { type InjectableTimer, realTimer as onTheClock } from './injectable-timer.ts';
import type { ReconcileResult } from './reconcile-result.ts';
import {
  type LastReconcile,
  NO_REQUEUES,
  nextRequeue,
  type RequeueCounts,
  type RequeuePolicy,
  toLastReconcile,
} from './requeue-backoff.ts';
import { type WorkerLimits, Workers } from './share-workers-among-namespaces.ts';

export interface QueueOptions extends RequeuePolicy, WorkerLimits {
  /** Runs one job. It rejects only for unexpected errors, and reports other failures in its result. */
  readonly run: (job: QueueJob, trigger: string, trace?: string) => Promise<ReconcileResult>;
  readonly later?: InjectableTimer;
}

/**
 * Every this many requeues, a full reconcile runs even if polling the members has found no change. Kubernetes
 * objects may have changed without an event.
 */
const MAX_POLLS = 10;
/** The timeout for one poll of a Mysql's members, in milliseconds. */
const POLL_TIMEOUT_MS = 2_000;
/**
 * The number of polls that may run at once even when reconciles occupy all workers. A poll is a cheap requeue
 * that only checks a Mysql's members for changes.
 */
const RESERVED_POLLS = 2;

interface Waiting {
  readonly trigger: string;
  readonly trace: string | undefined;
  readonly end: PromiseWithResolvers<ReconcileResult>;
}

interface Entry {
  readonly job: QueueJob;
  /**
   * The next reconcile, if one is requested and has not started. Its `trigger` and `trace` come from the
   * first event that requested it.
   */
  waiting: Waiting | undefined;
  running: boolean;
  requeues: RequeueCounts;
  /** The number of requeues since the last full reconcile that have only polled the members. */
  polls: number;
  /** Cancels the scheduled requeue. */
  cancel: (() => void) | undefined;
}

/** A due requeue that only polls the members for changes, instead of running a full reconcile. */
interface Poll {
  readonly entry: Entry;
  readonly last: LastReconcile;
  isCancelled: boolean;
}

export class Queue {
  readonly #options: QueueOptions;
  readonly #later: InjectableTimer;
  readonly #entries = new Map<string, Entry>();
  readonly #workers: Workers<Entry>;
  readonly #polls: Workers<Poll>;
  #closing = false;
  readonly #idle = Promise.withResolvers<void>();

  constructor(options: QueueOptions) {
    this.#options = options;
    this.#workers = new Workers(options);
    this.#polls = new Workers(options);
    this.#later = options.later ?? onTheClock;
  }

  /**
   * Queues a job, and resolves with the result of its first run that starts after this call. All calls that
   * wait for the same job share that run.
   */
  enqueue(job: QueueJob, trigger: string, trace?: string): Promise<ReconcileResult> {
    const entry = this.#entry(job);
    entry.requeues = NO_REQUEUES;
    return this.#request(entry, trigger, trace);
  }

  /** The number of jobs that are running or waiting for a worker. */
  get size(): number {
    return this.#workers.size;
  }

  /** Stops scheduling requeues, and resolves once no job is running or waiting. */
  async drain(): Promise<void> {
    this.#closing = true;
    for (const entry of this.#entries.values()) entry.cancel?.();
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
      polls: 0,
      cancel: undefined,
    };
    this.#entries.set(key, entry);
    return entry;
  }

  #request(entry: Entry, trigger: string, trace?: string): Promise<ReconcileResult> {
    entry.cancel?.();
    entry.cancel = undefined;
    if (!entry.waiting) {
      entry.waiting = { trigger, trace, end: Promise.withResolvers<ReconcileResult>() };
      if (!entry.running) this.#workers.add(namespaceOfJob(entry.job), entry);
    }
    const { promise } = entry.waiting.end;
    this.#dispatch();
    return promise;
  }

  #dispatch(): void {
    for (let entry = this.#workers.take(); entry; entry = this.#workers.take()) void this.#run(entry);
    // Polls are limited too, because each connects to every member. They take no worker from the reconciles.
    while (this.#polls.busy < Math.max(RESERVED_POLLS, this.#workers.idle)) {
      const poll = this.#polls.take();
      if (!poll) return;
      if (poll.isCancelled) this.#polls.release(namespaceOfJob(poll.entry.job));
      else void this.#poll(poll);
    }
  }

  async #run(entry: Entry): Promise<void> {
    const { waiting } = entry;
    if (!waiting) return;
    entry.waiting = undefined;
    entry.running = true;
    entry.polls = 0;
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
    else this.#requeue(entry, result && toLastReconcile(result));
    this.#dispatch();
    this.#settleIdle();
  }

  #requeue(entry: Entry, result: LastReconcile | undefined): void {
    const next = result && !this.#closing ? nextRequeue(result, entry.requeues, this.#options) : undefined;
    if (!result || !next) {
      this.#entries.delete(keyOfJob(entry.job));
      return;
    }
    entry.requeues = next;
    entry.cancel = this.#later(next.after, () => this.#reconcileOrPoll(entry, result));
  }

  /**
   * Handles a due requeue. If the last reconcile allows it, the members are polled first, and a full
   * reconcile follows only after a change or on reaching MAX_POLLS.
   */
  #reconcileOrPoll(entry: Entry, last: LastReconcile): void {
    entry.polls += 1;
    if (!last.pollForChanges || entry.polls >= MAX_POLLS) {
      this.#reconcileAgain(entry);
      return;
    }
    const poll: Poll = { entry, last, isCancelled: false };
    entry.cancel = () => {
      poll.isCancelled = true;
    };
    this.#polls.add(namespaceOfJob(entry.job), poll);
    this.#dispatch();
  }

  async #poll(poll: Poll): Promise<void> {
    const { entry, last } = poll;
    const hasChanges = await last.pollForChanges?.(AbortSignal.timeout(POLL_TIMEOUT_MS)).catch(() => true);
    this.#polls.release(namespaceOfJob(entry.job));
    // Do nothing if the poll was cancelled, because an event that arrived meanwhile has already queued a
    // reconcile, or the queue is shutting down.
    if (!poll.isCancelled) {
      if (hasChanges) this.#reconcileAgain(entry);
      else this.#requeue(entry, last);
    }
    this.#dispatch();
  }

  #reconcileAgain(entry: Entry): void {
    // Ignore a failure, because no sender waits for this reconcile and the failure has already been logged.
    this.#request(entry, 'look again').catch(() => undefined);
  }

  #settleIdle(): void {
    if (this.#closing && this.size === 0) this.#idle.resolve();
  }
}

/**
 * Runs the test of status conditions one change at a time. After each change it waits for the operator, and
 * records the checks that fail.
 */
import { debuglog } from 'node:util';
import { eventually } from '../../../support/eventually.ts';
import { isDone, type Platform } from '../teams/platform.ts';
import { MYSQL } from './probe.ts';

/** Prints each step with NODE_DEBUG=status. */
const trace = debuglog('status');

/** The seconds within which the operator must notice a change that causes no Kubernetes event. */
export const NOTICE_SECONDS = Number(process.env.NOTICE_SECONDS ?? 60);
/** The pause before failed checks run again. They log in as every user, so they are not polled quickly. */
const RECHECK_MS = 1_500;

export interface Violation {
  /** A description of the failed check. The same text in later test steps counts as the same failure. */
  readonly what: string;
  /** The message of the condition that should have explained the problem. */
  readonly message?: string | undefined;
}

export type Check = () => Promise<readonly Violation[]>;

export class Steps {
  readonly log: string[] = [];
  readonly violations: string[] = [];
  /** The checks that run after every step. */
  readonly checks: Check[] = [];
  /** True while the test holds a lock for which the operator has to wait. */
  isBlocked = false;
  /** True during a step that changes the server by SQL, and so starts no generation. */
  isDrifting = false;
  readonly #platform: Platform;
  /**
   * The checks that failed in the previous test step. If they keep failing, later steps neither report them
   * again nor wait for them to pass.
   */
  #known = new Set<string>();

  constructor(platform: Platform) {
    this.#platform = platform;
  }

  /**
   * Changes a Kubernetes object and waits for the reconcile. The test's checks then run once without retries,
   * because the status must already be correct.
   */
  async edit(what: string, change: () => unknown): Promise<void> {
    await this.begin(what, change);
    // While a lock blocks the operator, every reconcile is requeued, so wait only for one that writes
    // nothing.
    await this.#platform.settle(MYSQL, this.isBlocked ? ({ writes }) => writes === 0 : isDone);
    this.#record(await this.#check());
  }

  /** Makes a change that the operator must notice without an event, and waits until the checks pass. */
  async drift(what: string, change: () => unknown): Promise<void> {
    this.isDrifting = true;
    await this.begin(what, change);
    let found: readonly Violation[] = [];
    const passes = async () => {
      found = await this.#check();
      return found.every((one) => this.#known.has(one.what));
    };
    await holdsWithin(NOTICE_SECONDS, passes, RECHECK_MS);
    this.isDrifting = false;
    this.#record(found);
  }

  /** Logs a step and makes its change. The caller does the waiting and the checking. */
  async begin(what: string, change: () => unknown): Promise<void> {
    this.log.push(`${this.log.length + 1}. ${what}`);
    trace('%s s: %s', process.uptime().toFixed(1), this.log.at(-1));
    await change();
  }

  violated({ what, message }: Violation): void {
    const said = message === undefined ? '' : `; the status says "${message}"`;
    this.violations.push(`step ${this.log.length}: ${what}${said}`);
    trace('violated in %s', this.violations.at(-1));
  }

  async #check(): Promise<readonly Violation[]> {
    return (await Promise.all(this.checks.map((check) => check()))).flat();
  }

  #record(found: readonly Violation[]): void {
    for (const one of found) if (!this.#known.has(one.what)) this.violated(one);
    this.#known = new Set(found.map(({ what }) => what));
  }
}

/** Polls like `eventually`, but returns false at the deadline. An error of the check ends the wait. */
export async function holdsWithin(
  seconds: number,
  check: () => Promise<boolean>,
  pause = 400,
): Promise<boolean> {
  let failure: unknown;
  const isFatal = (error: unknown) => {
    failure = error;
    return true;
  };
  try {
    return await eventually('the check holds', seconds, check, { isFatal, pauseMs: () => pause });
  } catch {
    if (failure) throw failure;
    return false;
  }
}

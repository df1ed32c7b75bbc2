/** The function while it is awake: passes one after the other, by a process that may die or freeze in the middle of one. */
import { setTimeout as pause } from 'node:timers/promises';
import type { ReconcileDependencies } from '../../src/controller/reconcile-dependencies.ts';
import type { Operator } from '../mysqld/support/operator.ts';
import { type Around, interceptCluster, interceptMembers } from '../simulation/scenarios/calls.ts';

/** What happens to the process at one of its next writes or commands. */
export interface Blow {
  /** How many writes and orders it still completes. */
  readonly after: number;
  /** Seconds for which it freezes before it goes on, beside the process that has taken its place. Undefined: it dies. */
  readonly frozen: number | undefined;
}

/** Milliseconds between two reconciles, and until another process has started. */
const BETWEEN = 300;
const START = 1_000;

export class AwakeFunction {
  readonly #operator: Operator;
  readonly #tell: (news: string) => void;
  #blow: Blow | undefined;
  /** What the last reconcile told, and when it began. */
  last = { begun: 0, reported: 'nothing yet' };

  constructor(operator: Operator, tell: (news: string) => void) {
    this.#operator = operator;
    this.#tell = tell;
  }

  strike(blow: Blow): void {
    this.#blow = blow;
  }

  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await this.#life(signal);
      await pause(START);
    }
  }

  /** Resolves when the process is dead, frozen or no longer needed. */
  async #life(signal: AbortSignal): Promise<void> {
    const struck = Promise.withResolvers<void>();
    let over = false;
    const around: Around = async (call, go) => {
      if (over) return never();
      const blow = call.write ? this.#blow : undefined;
      if (!blow) return go();
      if (blow.after > 0) {
        this.#blow = { ...blow, after: blow.after - 1 };
        return go();
      }
      this.#blow = undefined;
      struck.resolve();
      if (blow.frozen === undefined) {
        over = true;
        return never();
      }
      await pause(blow.frozen * 1_000);
      return go();
    };
    const { cluster, members, ...rest } = this.#operator.ports();
    const ports: ReconcileDependencies = {
      ...rest,
      cluster: interceptCluster(cluster, around),
      members: interceptMembers(members, around),
    };
    const reconciles = async () => {
      let gone = false;
      void struck.promise.then(() => {
        gone = true;
      });
      while (!signal.aborted && !gone) {
        const begun = performance.now();
        // a reconcile that fails is repeated, as the event would be sent again
        const result = await this.#operator.reconcile(ports).catch(String);
        const reported = typeof result === 'string' ? result : `${result.state}: ${result.message}`;
        if (reported !== this.last.reported) this.#tell(reported);
        this.last = { begun, reported };
        await pause(BETWEEN);
      }
    };
    await Promise.race([reconciles(), struck.promise]);
  }
}

const never = <T>(): Promise<T> => new Promise(() => undefined);

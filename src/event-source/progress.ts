/** Derives a source's state and lag from its successes and failures. */
import { contains, type GtidSet } from '../mysql/gtid.ts';
import type { Health } from './health.ts';
import type { Step } from './log/committed-changes.ts';
import type { Position } from './position.ts';

export class Progress {
  /** The message for SinkFailing. It is set while any event has been failing for at least `patienceMs`. */
  sinkTrouble: string | undefined;
  readonly #health: Health;
  readonly #patienceMs: number;
  #failingSince: number | undefined;
  /**
   * The server's gtid_executed when the source connected. It is cleared once the source has caught up with
   * it.
   */
  #backlog: GtidSet | undefined;
  /** True if the transaction that is being read has not been read before. */
  #isNew = false;
  #checkTrouble: string | undefined;

  /** A failure is reported only once it has lasted for `patienceMs`. */
  constructor(health: Health, patienceMs: number) {
    this.#health = health;
    this.#patienceMs = patienceMs;
  }

  onConnect(executed: GtidSet): void {
    [this.#backlog, this.#checkTrouble] = [executed, undefined];
  }

  /**
   * Updates the lag and the state as the log is delivered. Connecting alone does not count as a success,
   * because a damaged log fails at the same place after each reconnect.
   */
  onStep(step: Step, position: Position): void {
    if (step.is === 'begin') {
      this.#isNew = !position.has(step.transaction);
      if (this.#isNew) this.#health.waitingSince = step.transaction.committedAt;
    } else if (step.is === 'end' && this.#isNew) this.#onSuccess();
    else if (step.is === 'idle' && (!this.#backlog || contains(position.done, this.#backlog))) {
      [this.#backlog, this.#health.waitingSince] = [undefined, undefined];
      this.#onSuccess();
    }
  }

  onDelivered(): void {
    this.#health.counts.events += 1;
    this.#onSuccess();
  }

  /**
   * Records the result of the periodic login to the primary. `trouble` is its error, or undefined on success.
   */
  onCheck(trouble: string | undefined): void {
    this.#checkTrouble = trouble;
  }

  onFailure(why: string): void {
    this.#failingSince ??= performance.now();
    if (performance.now() - this.#failingSince >= this.#patienceMs)
      this.#health.set('Connecting', `The source cannot read the log: ${why.replace(/\.$/, '')}.`);
  }

  #onSuccess(): void {
    this.#failingSince = undefined;
    this.report();
  }

  report(): void {
    const health = this.#health;
    if (this.sinkTrouble) health.set('SinkFailing', this.sinkTrouble);
    else if (this.#checkTrouble)
      health.set('Connecting', `The source cannot reach the primary: ${this.#checkTrouble}.`);
    else health.set('Streaming', 'The source reads the binary log, and sends its changes to the sink.');
  }
}

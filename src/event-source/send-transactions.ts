/** Delivers the committed changes of one binlog stream, and advances the position after each event. */
import type { CloudEvent } from 'cloudevents';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import { messageOf } from '../util/error-message.ts';
import { type EventBuilder, eventId, subjectOf } from './build-events.ts';
import type { CommittedChange, Step } from './log/committed-changes.ts';
import { gtidOf, type Position } from './position.ts';
import { ConversionFailed } from './server.ts';
import { ColumnsExposed, Stop, stopId } from './stop.ts';

export interface SenderOptions {
  readonly position: Position;
  readonly builder: EventBuilder;
  /** Resolves with the reason if the event was refused for good. */
  readonly deliver: (event: CloudEvent<string>) => Promise<string | undefined>;
  /** The id of the stop that the user allows to be skipped. */
  readonly skip: string | undefined;
  readonly onSkipped: (what: string) => void;
  /** Returns true for a transaction that is neither sent nor counted as done. */
  readonly isIgnored: (transaction: Transaction) => boolean;
}

export class TransactionSender {
  readonly #options: SenderOptions;
  #transaction: Transaction | undefined;
  /** The number of the transaction's events so far, by their subject. */
  #numbers = new Map<string, number>();

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  /** Throws Stop at a change that can be neither delivered nor skipped. */
  async take(step: Step): Promise<void> {
    if (step.is === 'begin') {
      this.#transaction = this.#options.isIgnored(step.transaction) ? undefined : step.transaction;
      this.#numbers = new Map();
    }
    const transaction = this.#transaction;
    if (!transaction) return;
    const { position } = this.#options;
    if (step.is === 'end') position.addTransaction(transaction, step.isViewChange);
    else if (step.is === 'obstacle') this.#stopUnlessSkipped(transaction, step.why);
    else if (step.is === 'renames') position.hidden = position.hidden.following(step.renames, transaction);
    else if (step.is === 'rows' || step.is === 'ddl') await this.#sendChange(transaction, step);
  }

  async #sendChange(transaction: Transaction, change: CommittedChange): Promise<void> {
    const { position, builder } = this.#options;
    const subject = subjectOf(change);
    const rules = position.hidden.rulesFor(transaction);
    if (change.is === 'rows' && rules.hidesTable(change.map)) return;
    const undecodable = (error: unknown): undefined => {
      if (error instanceof ConversionFailed) throw error;
      if (error instanceof ColumnsExposed) this.#stopAtExposed(transaction, error);
      this.#stopUnlessSkipped(transaction, `a row of ${subject} cannot be decoded: ${messageOf(error)}`);
    };
    // Each event is built while the one before it is on its way, but is sent only after that one.
    let previous: Promise<void> | undefined;
    try {
      for (const pending of guarded(builder.eventsOf(change, rules), undecodable)) {
        const number = (this.#numbers.get(subject) ?? 0) + 1;
        this.#numbers.set(subject, number);
        if (number <= position.delivered(transaction, subject)) continue;
        const id = eventId(position.timeline, transaction, subject, number);
        const [event] = await Promise.all([
          builder.build(id, transaction, change, pending).catch(undecodable),
          previous,
        ]);
        previous = this.#send(event).then(() => position.addEvent(transaction, subject, number));
      }
    } finally {
      await previous;
    }
  }

  /** An event that may be skipped is still sent once more, because the sink may have been mended. */
  async #send(event: CloudEvent<string> | undefined): Promise<void> {
    if (!event) return;
    const { deliver, skip, onSkipped } = this.#options;
    const why = await deliver(event);
    if (why === undefined) return;
    const message = `The event ${event.id} was not delivered: ${why}.`;
    const id = stopId(event.id);
    if (id === skip) return onSkipped(message);
    const skipping = 'To send it again, and to leave it out if it is refused again';
    throw new Stop('EventRejected', id, message, skipping);
  }

  /** If the user allows the columns to be sent, this ends the connection, so that the row is read again. */
  #stopAtExposed(transaction: Transaction, exposed: ColumnsExposed): never {
    const { position, skip, onSkipped } = this.#options;
    const id = stopId(position.timeline, gtidOf(transaction), exposed.message);
    if (id !== skip) throw new Stop('ColumnRenamed', id, exposed.message, 'To send those values instead');
    position.hidden = position.hidden.releasing(exposed.table);
    onSkipped(exposed.message);
    throw exposed;
  }

  #stopUnlessSkipped(transaction: Transaction, why: string): void {
    const { position, skip, onSkipped } = this.#options;
    const message = `The transaction ${gtidOf(transaction)} cannot be sent whole, because ${why}.`;
    const id = stopId(position.timeline, gtidOf(transaction));
    if (id !== skip && !position.skipsUndecodable(transaction))
      throw new Stop('NotDecodable', id, message, 'To leave out what cannot be sent of it');
    position.skipUndecodable(transaction);
    onSkipped(message);
  }
}

/** Passes on the items, and hands an error of their iterator to `onError`, but none of the caller's loop. */
function* guarded<Item>(items: Iterable<Item>, onError: (error: unknown) => void): Generator<Item> {
  try {
    yield* items;
  } catch (error) {
    onError(error);
  }
}

/**
 * Tracks whether a session is in a transaction or has set up its next one, from the server's status flags and
 * the transaction tracker.
 */
import { STATUS, TRACKED } from '../protocol/constants.ts';
import type { ResultEndPacket } from '../protocol/ok-error-and-row-packets.ts';
import type { Traits } from './classify-statement.ts';

export class TransactionState {
  /** The server status flags after the last statement that succeeded. */
  status: number = STATUS.AUTOCOMMIT;
  /**
   * How much of the transaction state is up to date. An error packet has no status flags, and an EOF packet
   * has no tracker data. The response to a ping has both.
   */
  #known: 'all' | 'flags' | 'nothing' = 'all';
  #hasTableLocks = false;
  /**
   * True if transaction characteristics are set, as after SET TRANSACTION, which applies to the next
   * transaction.
   */
  #hasCharacteristics = false;
  /**
   * True if the session may have a savepoint that the server does not report. With autocommit off, a
   * savepoint before the first table access sets no status flag, and the pooler's check of the session on the
   * server cannot see it either.
   */
  #mayHaveSavepoint = false;

  /**
   * Whether a transaction or LOCK TABLES pins the session to its connection. It is undefined if neither does,
   * or if the state is unknown until a ping.
   */
  get hold(): 'transaction' | 'lock' | undefined {
    if (this.needsPing) return undefined;
    if (this.#hasTableLocks) return 'lock';
    const isOpen = this.status & STATUS.IN_TRANSACTION || this.#hasCharacteristics || this.#mayHaveSavepoint;
    return isOpen ? 'transaction' : undefined;
  }

  get needsPing(): boolean {
    if (this.#known !== 'flags') return this.#known === 'nothing';
    return !(this.status & STATUS.IN_TRANSACTION) && this.#hasCharacteristics;
  }

  ended({ status, changes }: ResultEndPacket): void {
    // After an error the stored flags are stale, so a change of the flags does not prove a commit.
    const hasCommitted = this.#known !== 'nothing' && this.status & ~status & STATUS.IN_TRANSACTION;
    if (hasCommitted || status & STATUS.AUTOCOMMIT) this.#mayHaveSavepoint = false;
    this.status = status;
    this.#known = changes ? 'all' : 'flags';
    for (const { kind, subject } of changes ?? []) {
      if (kind === TRACKED.CHARACTERISTICS) this.#hasCharacteristics = subject !== '';
      if (kind === TRACKED.TRANSACTION) this.#hasTableLocks = subject.includes('L');
    }
  }

  /** Updates the transaction state after all statements of a command have finished. */
  ran(traits: Traits | undefined, hasFailed: boolean): void {
    if (hasFailed) this.#known = 'nothing';
    else if (traits?.endsTransaction) this.#mayHaveSavepoint = false;
    const isBare = !(this.status & (STATUS.AUTOCOMMIT | STATUS.IN_TRANSACTION));
    if (traits?.maySetSavepoint && (hasFailed || isBare)) this.#mayHaveSavepoint = true;
  }
}

/** Whether a session is in a transaction, or is about to be, from the status flags and the transaction tracker. */
import { STATUS, TRACKED } from '../protocol/constants.ts';
import type { Ending } from '../protocol/replies.ts';
import type { Traits } from './traits.ts';

export class TransactionState {
  /** The flags of the last statement that has succeeded. */
  status: number = STATUS.AUTOCOMMIT;
  /** An error packet has no flags, and an old-style EOF no trackers. A ping brings both. */
  #known: 'all' | 'flags' | 'nothing' = 'all';
  #hasTableLocks = false;
  /** As after SET TRANSACTION, which holds for the next transaction. */
  #hasCharacteristics = false;
  /** Without autocommit, a savepoint before the first table sets no flag, and the probe cannot see it. */
  #mayHaveSavepoint = false;

  /** Undefined: nothing holds the session, as far as is known. */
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

  ended({ status, changes }: Ending): void {
    // after an error, the flags before it tell nothing
    const hasCommitted = this.#known !== 'nothing' && this.status & ~status & STATUS.IN_TRANSACTION;
    if (hasCommitted || status & STATUS.AUTOCOMMIT) this.#mayHaveSavepoint = false;
    this.status = status;
    this.#known = changes ? 'all' : 'flags';
    for (const { kind, subject } of changes ?? []) {
      if (kind === TRACKED.CHARACTERISTICS) this.#hasCharacteristics = subject !== '';
      if (kind === TRACKED.TRANSACTION) this.#hasTableLocks = subject.includes('L');
    }
  }

  /** After a whole command. */
  ran(traits: Traits | undefined, hasFailed: boolean): void {
    if (hasFailed) this.#known = 'nothing';
    else if (traits?.endsTransaction) this.#mayHaveSavepoint = false;
    const isBare = !(this.status & (STATUS.AUTOCOMMIT | STATUS.IN_TRANSACTION));
    if (traits?.maySetSavepoint && (hasFailed || isBare)) this.#mayHaveSavepoint = true;
  }
}

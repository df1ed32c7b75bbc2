/** Collects the user's consent to a plan, from flags and questions, and keeps it for a later plan. */
import type { UndoAnswer, UndoPlan } from '../../api/undo.ts';
import { countWithNoun } from '../../util/count-with-noun.ts';
import { countConflicts } from './format-plan.ts';

export interface Consents extends UndoAnswer {
  readonly isConfirmed: boolean;
}

export type Ask = (question: string) => Promise<boolean>;

export class Consent {
  #given: Consents;
  readonly #ask: Ask | undefined;

  /** Without `ask`, only what is `given` counts. */
  constructor(given: Consents, ask: Ask | undefined) {
    this.#given = given;
    this.#ask = ask;
  }

  get answer(): UndoAnswer {
    const { skipsConflicts, splitsTransactions, setsAside } = this.#given;
    return { skipsConflicts, splitsTransactions, setsAside };
  }

  /** Returns the consents that the plan needs and that are not given, in the order in which to ask. */
  lacking(plan: UndoPlan): (keyof Consents)[] {
    const needed = [
      ...(countConflicts(plan) > 0 ? (['skipsConflicts'] as const) : []),
      ...(plan.split ? (['splitsTransactions'] as const) : []),
      ...(plan.hasWork && plan.keptAside?.length ? (['setsAside'] as const) : []),
      ...(plan.hasWork ? (['isConfirmed'] as const) : []),
    ];
    return needed.filter((one) => !this.#given[one]);
  }

  /** True if `obtain` will put a question. A plan without work leaves nothing to choose. */
  willAsk(plan: UndoPlan): boolean {
    return this.#ask !== undefined && plan.hasWork && this.lacking(plan).length > 0;
  }

  /** Asks for what is lacking until the user says no. Resolves with true if nothing is lacking then. */
  async obtain(plan: UndoPlan): Promise<boolean> {
    const questions = {
      skipsConflicts: `Skip ${countWithNoun(countConflicts(plan), 'conflict')}, and any that arise from now on?`,
      splitsTransactions: 'Commit the rows in several transactions?',
      setsAside: `Take ${countWithNoun(plan.keptAside?.length ?? 0, 'live object')} out of use, and keep ${plan.keptAside?.length === 1 ? 'it' : 'them'} aside?`,
      isConfirmed: 'Carry out this plan?',
    };
    for (const one of this.lacking(plan)) {
      if (!plan.hasWork || !(await this.#ask?.(questions[one]))) return false;
      this.#given = { ...this.#given, [one]: true };
    }
    return true;
  }
}

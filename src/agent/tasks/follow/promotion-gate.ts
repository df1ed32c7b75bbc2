/** Whether a follower is known to equal its source, or the user has accepted what differs. A promotion waits for that (docs/adr/0033). */
import { hash } from 'node:crypto';
import type { ProofRequest } from '../../../mysql/config/follow-settings.ts';
import { type Comparison, IDLE, listed } from '../../../mysql/protocol/comparison.ts';
import type { Difference } from '../../../mysql/protocol/difference.ts';
import type { Context } from '../task.ts';
import type { Finding, RowsPort } from './port.ts';
import { type Original, RowComparison } from './rows.ts';

/** In units of `repeat`: for so long, accounts and settings that cannot be read are tried again before that is reported. */
const DETAILS_GRACE = 2;
const ID_LENGTH = 12;
const MOST_LOGGED = 1_000;

const UNREAD_DETAILS: Finding = {
  kind: 'account',
  name: '*',
  detail: "the accounts, settings and events could not be read; the log of the primary's agent says why",
  isUnknown: true,
};

/** Why something is unknown may change with each attempt. What is said of a table does not change with its rows. */
const keyOf = ({ kind, name, detail, version = '', isUnknown }: Finding): string =>
  JSON.stringify([kind, name, isUnknown, isUnknown ? '' : detail + version]);

const idOf = (keys: readonly string[]): string =>
  keys.length === 0 ? '' : hash('sha256', keys.toSorted().join(), 'hex').slice(0, ID_LENGTH);

export class PromotionGate {
  report: Comparison = IDLE;
  readonly #context: Context;
  readonly #rows: RowComparison;
  /** Kept, so that the cure of one accepted difference does not hold the promotion for the others. */
  #accepted: { readonly id: string; readonly keys: ReadonlySet<string> } | undefined;
  #unreadSince: number | undefined;

  constructor(context: Context, port: RowsPort) {
    this.#context = context;
    this.#rows = new RowComparison(context, port);
  }

  /** Whether the rows of this server have been compared, with any outcome. Call it before `judge`. */
  hasRowsOf(original: Original): boolean {
    this.#rows.update(original);
    return this.#rows.outcome !== undefined;
  }

  /** The last reading of the accounts and settings has failed, and not for long. */
  get awaitsDetails(): boolean {
    const { clock, repeat } = this.#context;
    return this.#unreadSince !== undefined && clock.now() - this.#unreadSince < DETAILS_GRACE * repeat;
  }

  /** Whether the promotion may go on. `details` are undefined while unknown. */
  judge({ accepted, declaredUsers }: ProofRequest, details: readonly Difference[] | undefined): boolean {
    this.#unreadSince = details ? undefined : (this.#unreadSince ?? this.#context.clock.now());
    const { outcome, percent } = this.#rows;
    // the reconciler sets those at the promotion
    const declared = new Set(declaredUsers.map((user) => `${user}@%`));
    const others = details
      ?.filter(({ name, isDeclarable }) => !isDeclarable || !declared.has(name))
      .map((difference) => ({ ...difference, isUnknown: false }));
    const findings = [
      ...(outcome?.findings ?? []),
      ...(others ?? (this.awaitsDetails ? [] : [UNREAD_DETAILS])),
    ];
    const isComplete = outcome !== undefined && !this.awaitsDetails;
    const keys = findings.map(keyOf);
    const id = isComplete ? idOf(keys) : '';
    if (id && id !== this.report.id) this.#log(findings);
    if (id && id === accepted) this.#accepted = { id, keys: new Set(keys) };
    const state = isComplete ? this.#stateOf(keys, accepted) : 'comparing';
    this.report = {
      state,
      percent: outcome ? 100 : percent,
      validUntil: outcome && new Date(outcome.validUntil),
      id,
      differences: listed(findings.filter(({ isUnknown }) => !isUnknown)),
      unknown: listed(findings.filter(({ isUnknown }) => isUnknown)),
    };
    return state === 'equal' || state === 'accepted';
  }

  /** Goes on with what `judge` has found to be missing. Without `canStart`, this member is behind or does not replicate. */
  compare(original: Original, canStart: boolean): void {
    if (this.report.state === 'accepted') this.#rows.stop();
    else if (canStart) this.#rows.startIfDue(original);
  }

  /** Ends the comparison, and forgets it. */
  end(): void {
    this.#rows.forget();
    [this.report, this.#accepted, this.#unreadSince] = [IDLE, undefined, undefined];
  }

  #stateOf(keys: readonly string[], accepted: string): Comparison['state'] {
    if (keys.length === 0) return 'equal';
    const known = this.#accepted?.id === accepted ? this.#accepted.keys : undefined;
    return keys.every((key) => known?.has(key)) ? 'accepted' : 'different';
  }

  /** The status has room only for the first few. */
  #log(findings: readonly Finding[]): void {
    for (const { kind, name, detail, isUnknown } of findings.slice(0, MOST_LOGGED))
      this.#context.log(
        `${isUnknown ? 'not compared' : 'differs'}: ${kind} ${JSON.stringify(name)}: ${detail}`,
      );
  }
}

/** A source's place in the binary log, and the checks that the log of a server continues from there. */
import type { BackfillPosition, KnownTransaction, SourcePosition } from '../api/source-record.ts';
import type { Transaction } from '../mysql/binlog/gtid-event.ts';
import { GtidSetBuilder } from '../mysql/binlog/gtid-set-builder.ts';
import { timelineOf } from '../mysql/group/timeline-marker-gtids.ts';
import { contains, formatGtidSet, type GtidSet, has, parseGtidSet, union } from '../mysql/gtid.ts';
import type { Step } from './log/committed-changes.ts';
import { HiddenColumns } from './log/hidden-columns.ts';
import { UnsentNotes } from './unsent-notes.ts';

export const gtidOf = ({ source, number }: Transaction): string => `${source}:${number}`;

/**
 * Before MySQL 8.3, a view change takes a GTID, and each member logs its own time for it. So it gets none.
 */
const knownAs = (transaction: Transaction, isViewChange = false): KnownTransaction => ({
  gtid: gtidOf(transaction),
  committedAt: isViewChange ? 0 : transaction.committedAt,
});

const contradict = (known: KnownTransaction | undefined, met: KnownTransaction): boolean =>
  known?.gtid === met.gtid && known.committedAt !== met.committedAt;

const NO_EXCLUSIONS = { excludeTables: [], excludeColumns: [], includeColumns: [] };

const MAX_SKIPPED = 200;

type PartialTransaction = KnownTransaction & { readonly events: Map<string, number>; isSkipped?: boolean };

export class Position {
  readonly mysqlUid: string;
  readonly timeline: string;
  last: KnownTransaction | undefined;
  hidden: HiddenColumns;
  backfill: BackfillPosition | undefined;
  readonly unsent: UnsentNotes;
  readonly ignoredStatements: string[];
  #skipped: readonly string[];
  #ahead: KnownTransaction | undefined;
  /** False until this process has read the transaction `#ahead`, which an earlier one has recorded. */
  #isAheadRead = false;
  #lastQueued: Transaction | undefined;
  #earlier: GtidSet;
  /** The transactions that were added since `done` was last read, because a union for each would be slow. */
  #added = new GtidSetBuilder();
  #partial: PartialTransaction | undefined;

  constructor(saved: SourcePosition) {
    const { mysqlUid, timeline, done, last, partial, hidden } = saved;
    [this.backfill, this.#ahead] = [saved.backfill, saved.ahead];
    this.#skipped = saved.skipped ?? [];
    this.unsent = new UnsentNotes(saved.unsent);
    this.ignoredStatements = [...(saved.ignoredStatements ?? [])];
    this.mysqlUid = mysqlUid;
    this.timeline = timeline;
    this.last = last;
    this.hidden = new HiddenColumns(hidden ?? { exclusions: NO_EXCLUSIONS });
    this.#earlier = parseGtidSet(done);
    this.#partial = partial && { ...partial, events: new Map(Object.entries(partial.events)) };
  }

  /**
   * Returns the position at the present end of a server's log, which keeps what is still true of `former`.
   */
  static after(executed: GtidSet, mysqlUid: string, former?: Position): Position {
    const { hidden, backfill, ignoredStatements } = former?.toJSON() ?? {};
    // The former exclusions end here, because none of their transactions will be sent.
    const kept = {
      hidden: hidden && { ...hidden, former: [] },
      ignoredStatements,
      ...(backfill?.isDone && { backfill }),
    };
    return new Position({ mysqlUid, timeline: timelineOf(executed), done: formatGtidSet(executed), ...kept });
  }

  get done(): GtidSet {
    this.#earlier = union(this.#earlier, this.#added.set);
    this.#added = new GtidSetBuilder();
    return this.#earlier;
  }

  /** The transactions that a server must have, because the source may have sent events about them. */
  get known(): GtidSet {
    return union(this.done, parseGtidSet(this.#ahead?.gtid ?? ''));
  }

  /** Records that an event of this transaction may be sent before those of earlier ones are delivered. */
  addQueued(transaction: Transaction): void {
    if (transaction === this.#lastQueued) return;
    this.#lastQueued = transaction;
    this.#isAheadRead ||= !this.#ahead || this.#ahead.gtid === gtidOf(transaction);
    if (this.#isAheadRead) this.#ahead = knownAs(transaction);
  }

  has({ source, number }: Transaction): boolean {
    return has(this.#earlier, source, number) || has(this.#added.set, source, number);
  }

  /** Returns the number of a transaction's events about one table that have been delivered. */
  delivered(transaction: Transaction, table: string): number {
    return (this.#isPartial(transaction) && this.#partial?.events.get(table)) || 0;
  }

  addEvent(transaction: Transaction, table: string, number: number): void {
    this.#partialOf(transaction).events.set(table, number);
  }

  /** True if the annotation `skip` gives up the event with this id for a skip, or has done so before. */
  allowsSkip(id: string, skip: string | undefined): boolean {
    if (id === skip && !this.#skipped.includes(id))
      this.#skipped = [...this.#skipped, id].slice(-MAX_SKIPPED);
    return this.#skipped.includes(id);
  }

  /** Records the user's skip of what cannot be sent, because a later stop replaces the annotation. */
  skipUndecodable(transaction: Transaction): void {
    this.#partialOf(transaction).isSkipped = true;
  }

  skipsUndecodable(transaction: Transaction): boolean {
    return this.#isPartial(transaction) && this.#partial?.isSkipped === true;
  }

  addTransaction(transaction: Transaction, isViewChange: boolean): void {
    this.#added.add(transaction.source, transaction.number);
    this.last = knownAs(transaction, isViewChange);
    if (this.#isPartial(transaction)) this.#partial = undefined;
    if (this.#ahead?.gtid === this.last.gtid) this.#ahead = undefined;
  }

  /** Gives up transactions that cannot be read any more. */
  leaveOut(transactions: GtidSet): void {
    this.#earlier = union(this.#earlier, transactions);
    if (contains(transactions, parseGtidSet(this.#ahead?.gtid ?? ''))) this.#ahead = undefined;
  }

  /**
   * True if the source has met another transaction under this GTID, so that the server has lost that one. The
   * last transaction is compared at its end, because only that shows whether it is a view change.
   */
  isContradictedBy(transaction: Transaction, step: Step): boolean {
    if (step.is === 'begin')
      return [this.#partial, this.#ahead].some((known) => contradict(known, knownAs(transaction)));
    return step.is === 'end' && contradict(this.last, knownAs(transaction, step.isViewChange));
  }

  #partialOf(transaction: Transaction): PartialTransaction {
    if (!this.#partial || !this.#isPartial(transaction))
      this.#partial = { ...knownAs(transaction), events: new Map() };
    return this.#partial;
  }

  #isPartial(transaction: Transaction): boolean {
    return (
      this.#partial?.committedAt === transaction.committedAt && this.#partial.gtid === gtidOf(transaction)
    );
  }

  toJSON(): SourcePosition {
    const { mysqlUid, timeline, last } = this;
    const partial = this.#partial && { ...this.#partial, events: Object.fromEntries(this.#partial.events) };
    const { done, backfill, ignoredStatements } = this;
    return {
      ...{ mysqlUid, timeline, done: formatGtidSet(done), last, partial, ahead: this.#ahead },
      ...{ hidden: this.hidden.recordAt(done), backfill, unsent: this.unsent.toJSON() },
      ...(this.#skipped.length > 0 && { skipped: this.#skipped }),
      ...(ignoredStatements.length > 0 && { ignoredStatements }),
    };
  }
}

/**
 * Plans an undo from the recording of what its mistakes have changed, and carries the plan out.
 *
 * A merge (merge/merge.ts) computes the reverted rows on the Job's private server, and finds the conflicts
 * with later writes. The rows are committed in one transaction, or in several that are called parts. Tables
 * that have replaced dropped ones are kept aside under other names (apply/set-aside.ts).
 */
import type { UndoAnswer, UndoPlan, UndoResult } from '../api/undo.ts';
import { Permanent } from '../errors.ts';
import { quoteTable, shownTable } from '../mysql/sql/catalog.ts';
import { serverError } from '../mysql/sql/classify-errors.ts';
import { assertConsented, assertNothingNew, NEEDS_SPLIT, NewConflicts } from './apply/check-consent.ts';
import { commitRows } from './apply/commit-rows.ts';
import { Definitions } from './apply/definitions.ts';
import { sendBarrier } from './apply/hold-parents.ts';
import { adviseUser } from './apply/left-to-user.ts';
import { type LoadConflict, loadConflictOf, noteOnLoad, withLoadConflicts } from './apply/report-load.ts';
import { restricts } from './apply/send-rows.ts';
import { SetAside } from './apply/set-aside.ts';
import type { MistakeLog } from './base/mistake-log.ts';
import type { OwnGtids } from './base/own-gtids.ts';
import { ER_RUN_HOOK, type Primary } from './base/primary.ts';
import { commitNothing, NeedsRestore } from './base/session.ts';
import type { ForeignKey } from './base/table-shape.ts';
import { readServerZone } from './base/time-zone.ts';
import { findTargets, foreignKeysOf, type TargetContext } from './find-targets.ts';
import { followParents } from './follow-parents.ts';
import type { Journal, PartRange } from './merge/changes.ts';
import { writeJournal } from './merge/journal.ts';
import { type Merged, merge } from './merge/merge.ts';
import { listDoubts } from './merge/report-doubts.ts';
import { countOutcomes, writeConflicts } from './merge/report-outcomes.ts';
import { divide, dueParts, estimateBytes, isResumed, type Progress } from './progress.ts';
import type { Recording } from './record/recording.ts';
import { findWritesDuringLoad, type WrittenDuringLoad } from './record/writes-during-load.ts';

export interface UndoContext {
  readonly primary: Primary;
  readonly own: OwnGtids;
  readonly log: MistakeLog;
  readonly recording: Recording;
  /**
   * True if the recording comes from the binary log and not from a restore. It then does not say which rows
   * lacked their parents even before the mistakes.
   */
  readonly isFromLog: boolean;
  /** True if another Job could restore the data from before the mistakes. */
  readonly canRestore: boolean;
  /** The file in which the conflicting rows are kept for the user. */
  readonly conflictsFile: string;
}

/** The write set of a transaction exceeds the group's limit. */
const ER_WRITE_SET_EXCEEDS_LIMIT = 3231;
const NO_PARTS: PartRange = { first: 0, last: 0 };

export class Undo {
  readonly #context: UndoContext;
  readonly #definitions: Definitions;
  readonly #aside: SetAside;
  readonly #journal: Journal;
  /** True if an earlier run has brought the old tables back. No table then has the conflict `duringLoad`. */
  readonly #wasExchanged: boolean;
  readonly #writtenDuringLoad: readonly WrittenDuringLoad[];
  #progress: Progress = { stage: 'whole' };
  /** The largest transaction that the group accepts, in bytes. */
  #limit = Number.POSITIVE_INFINITY;

  /**
   * The merge that was made for the plan, which `apply` can reuse if the rows have not changed since. It is
   * kept only if a single transaction remains to be committed, and no dropped object has to be created.
   */
  #planned: Merged | undefined;

  private constructor(context: UndoContext, { definitions, aside }: TargetContext, journal: Journal) {
    this.#context = context;
    this.#definitions = definitions;
    this.#aside = aside;
    this.#journal = journal;
    const { recording, log } = context;
    this.#wasExchanged = definitions.isRenamed;
    this.#writtenDuringLoad = findWritesDuringLoad(recording.tables, recording.goodWrites, log);
  }

  get #loadConflicts(): LoadConflict[] {
    return this.#wasExchanged ? [] : [...this.#writtenDuringLoad, ...this.#aside.writtenBeside];
  }

  /**
   * Matches the recording with the primary's tables, and lists the changed rows. `context.log` must be up to
   * date, so the caller must refresh it after a restore, during which more DDL may have run.
   */
  static async prepare(context: UndoContext): Promise<Undo> {
    const { primary, own, recording, log } = context;
    await primary.run((db) => followParents(db, recording, log.ddl));
    recording.workspace.serverZone = await primary.run(readServerZone);
    const definitions = new Definitions(recording, own);
    definitions.executed = await primary.executed();
    const parts = {
      recording,
      definitions,
      aside: new SetAside(recording, definitions, own, log),
      ddl: log.ddl,
    };
    const targets = await primary.run((db) => findTargets(db, parts));
    return new Undo(context, parts, {
      ...(await writeJournal(recording, targets, foreignKeysOf(parts, targets))),
      knowsOrphans: !context.isFromLog,
    });
  }

  /**
   * Returns the plan, for which it merges the rows without locking or writing anything on the primary. Throws
   * NeedsRestore if the binary log does not suffice for it.
   */
  async plan(): Promise<UndoPlan> {
    const { primary, own, isFromLog, canRestore } = this.#context;
    const { executed } = this.#definitions;
    const journal = this.#journal;
    // The limit is respected even on a standalone member, which does not enforce it, because that member may
    // replicate to a standby that does.
    const limit = await primary.run((db) =>
      db.number('SELECT @@global.group_replication_transaction_size_limit'),
    );
    this.#limit = limit || Number.POSITIVE_INFINITY;
    const bytes = await estimateBytes(journal);
    const needsConsent = journal.steps.flat().some(({ table }) => !table.isRecreated);
    if (own.hasBegun(executed, 'whole')) this.#progress = { stage: 'finished' };
    else if (own.hasBegun(executed, 'parts') || bytes > this.#limit || !needsConsent) await this.#divide();
    const { lacksParents = false } = (await this.#mergeDue()) ?? {};
    if (lacksParents && isFromLog && canRestore) throw new NeedsRestore(LACKS_PARENTS);
    await this.#writeConflicts();
    const result = await this.#result(false);
    const hasRows = result.tables.some(({ putBack, remove, change }) => putBack + remove + change > 0);
    const isSplit = hasRows && needsConsent && this.#progress.stage === 'parts';
    return {
      ...result,
      notes: [...result.notes, ...this.#aside.notes, ...(lacksParents && isFromLog ? [MAY_BE_ORPHANS] : [])],
      hasWork: hasRows || !this.#definitions.isComplete || this.#aside.hasObjectsLeft,
      ...(isSplit && { split: { bytes, limit: this.#limit } }),
    };
  }

  /** Merges the parts that are yet to be committed, without locks. Returns undefined if there are none. */
  async #mergeDue(): Promise<Merged | undefined> {
    const { primary, own } = this.#context;
    const journal = this.#journal;
    const due = dueParts(this.#progress);
    if (!due) return undefined;
    // If an earlier run may have skipped conflicts, a parent may have stayed deleted because another row has
    // its key. Its children must not be put back under that other row. So merge the committed parts again,
    // which marks such parents as conflicts, and lets the next merge find their children.
    if (own.hasBegun(this.#definitions.executed, 'skipping') && journal.foreignKeys.length > 0)
      await primary.run((db) => merge(journal, db, { first: 1, last: due.first - 1 }, false));
    const merged = await primary.run((db) => merge(journal, db, due, false));
    if (due.first === due.last && this.#definitions.isComplete) this.#planned = merged;
    return merged;
  }

  /** Carries out the plan. Throws Permanent if the user's answer lacks a consent that the plan needs. */
  async apply(plan: UndoPlan, answer: UndoAnswer): Promise<UndoResult> {
    const { primary, recording, log } = this.#context;
    assertConsented(plan, answer);
    // The user may have taken an hour to answer, so repeat the checks of the tables that `prepare` has made.
    await log.refresh();
    const parts = { recording, definitions: this.#definitions, aside: this.#aside, ddl: log.ddl };
    const targets = await primary.run((db) => findTargets(db, parts));
    assertNothingNew(this.#aside.kept, plan.keptAside ?? []);
    const namesOf = (tables: readonly Pick<Journal['tables'][number], 'shape'>[]): string =>
      `${tables.map(({ shape }) => quoteTable(shape))}`;
    if (
      namesOf(targets) !== namesOf(this.#journal.tables) ||
      textOf(foreignKeysOf(parts, this.#journal.tables)) !== textOf(this.#journal.foreignKeys)
    )
      throw new Permanent(
        'a table has been renamed, or a foreign key has changed, since the plan was made. Run the same command again',
      );
    try {
      this.#assertNoLoadConflicts(answer);
      await this.#aside.releaseConstraints(primary);
      await this.#definitions.run(primary);
      await this.#applyRows(answer);
      // Filling the old tables can take hours, during which clients go on using the new ones.
      if (!answer.skipsConflicts && (await this.#readLaterWrites())) this.#assertNoLoadConflicts(answer);
    } finally {
      await this.#writeConflicts();
    }
    await this.#aside.dropTriggers(primary);
    await this.#definitions.run(primary, 'triggers');
    await this.#aside.returnChildren(primary);
    // The first call keeps clients from getting a used ID right after the rename. The second one covers the
    // IDs that the new tables have given out in between.
    await this.#aside.raiseCounters(primary);
    await this.#definitions.run(primary, 'rename');
    await this.#aside.raiseCounters(primary);
    // The application could write to the tables that are kept aside until the rename above. Read the log
    // again, so that the result has the time of the last write to each.
    if (!(await this.#readLaterWrites()))
      recording.notes.add(
        'The log could not be read again, so the tables that are kept aside may have later writes.',
      );
    if (this.#loadConflicts.length > 0) await this.#writeConflicts();
    await this.#aside.moveObjects(primary);
    await this.#definitions.run(primary, 'objects');
    return this.#result(true);
  }

  /** Reads the log again if anything is kept aside. Returns false if that has failed. */
  async #readLaterWrites(): Promise<boolean> {
    if (this.#aside.kept.length === 0) return true;
    return this.#context.log.refresh().then(
      () => true,
      () => false,
    );
  }

  #assertNoLoadConflicts({ skipsConflicts }: UndoAnswer): void {
    const [first] = skipsConflicts ? [] : this.#loadConflicts;
    if (first)
      throw new NewConflicts(
        `since the plan was made, ${shownTable(first.table)} may have got the IDs of rows in the new ${shownTable(first.replaced)}`,
      );
  }

  async #applyRows(answer: UndoAnswer): Promise<void> {
    const { own, primary } = this.#context;
    const commit = (gtid: string, parts: PartRange): Promise<void> => {
      const planned = this.#planned;
      this.#planned = undefined;
      return commitRows(
        { ...this.#context, journal: this.#journal },
        gtid,
        parts,
        answer.skipsConflicts,
        planned,
      );
    };
    if (this.#progress.stage === 'whole')
      await commit(own.gtid('whole', 1), { first: 1, last: 1 }).catch(async (error: unknown) => {
        // The size is only an estimate, so the group may still reject the transaction.
        if (![ER_RUN_HOOK, ER_WRITE_SET_EXCEEDS_LIMIT].includes(serverError(error) ?? 0)) throw error;
        // A primary that is leaving its group also gives ER_RUN_HOOK, even if the other members have
        // committed the transaction. So check for its GTID before dividing the rows.
        if (own.hasBegun(await primary.executed(), 'whole')) return;
        if (!answer.splitsTransactions) throw new Permanent(NEEDS_SPLIT);
        await this.#divide();
      });
    const progress = this.#progress;
    if (progress.stage !== 'parts') return;
    if (answer.skipsConflicts && progress.count > 1)
      await primary.once(own.gtid('skipping', 1), commitNothing);
    // A resumed undo first sends a barrier, which makes the secondaries apply all earlier transactions before
    // any later one (apply/hold-parents.ts). The interrupted run may have committed rows without sending it.
    if (progress.committed > 0 && this.#journal.foreignKeys.some(restricts)) await sendBarrier(primary, own);
    for (let part = progress.committed + 1; part <= progress.count; part += 1) {
      this.#journal.workspace.say(`transaction ${part} of ${progress.count}`);
      await commit(own.gtid('parts', part), { first: part, last: part });
    }
  }

  async #divide(): Promise<void> {
    this.#progress = await divide(this.#journal, {
      ...this.#context,
      executed: this.#definitions.executed,
      limit: this.#limit,
    });
  }

  #writeConflicts(): Promise<void> {
    return writeConflicts(
      this.#journal,
      dueParts(this.#progress) ?? NO_PARTS,
      this.#context.conflictsFile,
      this.#loadConflicts.map(loadConflictOf),
    );
  }

  async #result(isApplied: boolean): Promise<UndoResult> {
    const { primary, own, recording, log } = this.#context;
    const journal = this.#journal;
    const definitions = this.#definitions;
    const due = dueParts(this.#progress);
    const { tables, notes } = withLoadConflicts(
      await countOutcomes(journal, due ?? NO_PARTS),
      this.#loadConflicts,
    );
    const doubts = due ? await primary.run((db) => listDoubts(journal, db, due)) : [];
    const isThere = isApplied || (definitions.isComplete && !due);
    const advice = await primary.run((db) =>
      adviseUser({ primary: db, recording, journal, ddl: log.ddl, isApplied: isThere }),
    );
    const unmet = recording.unmetExclusions.map(({ database: schema, table: name }) =>
      shownTable({ schema, name }),
    );
    return {
      tables,
      objects:
        definitions.isComplete && isResumed(this.#progress) && !isApplied ? [] : definitions.descriptions,
      ...(this.#aside.kept.length > 0 && { keptAside: this.#aside.kept }),
      statements: [...advice.statements, ...definitions.statementsForUser],
      notes: [
        ...[
          ...notes,
          ...doubts,
          ...advice.notes,
          ...recording.notes,
          ...definitions.notes,
          ...this.#aside.notesOnNames,
          ...(this.#wasExchanged ? this.#aside.writtenBeside.map(noteOnLoad) : []),
        ],
        ...unmet.map((name) => `${name} is excluded, but the transactions have not changed it.`),
        ...(isResumed(this.#progress)
          ? ['The counts and conflicts leave out what an earlier run has committed.']
          : []),
      ],
      committed: own.committedIn(await primary.executed()),
    };
  }
}

const MAY_BE_ORPHANS =
  'Without a backup from before the mistake, the undo cannot tell whether those rows lacked their parents then too.';
const LACKS_PARENTS =
  'a row lacks its parent now, and the log does not say whether it had one at the mistake';

/** Returns a text that is the same for the same keys in any order. */
const textOf = (keys: readonly ForeignKey[]): string => `${keys.map((key) => JSON.stringify(key)).sort()}`;

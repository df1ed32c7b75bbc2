/** Plans an undo from the recording of its mistakes, and carries the plan out. */
import type { HistoryEntry } from '../api/history.ts';
import type { TableCounts, UndoAnswer, UndoPlan, UndoResult } from '../api/undo.ts';
import { Permanent } from '../errors.ts';
import { shownTable } from '../mysql/sql/catalog.ts';
import { serverError } from '../mysql/sql/classify-errors.ts';
import { assertMerged, assertNoOrphans, assertUnaltered } from './apply/check-primary.ts';
import { Definitions } from './apply/definitions.ts';
import { sendRows } from './apply/send-rows.ts';
import type { OwnGtids } from './base/own-gtids.ts';
import { ER_RUN_HOOK, type Primary } from './base/primary.ts';
import { CannotUndo, commitNothing } from './base/session.ts';
import { ID } from './base/workspace.ts';
import { findTargets, foreignKeysOf } from './find-targets.ts';
import { divideIntoParts } from './merge/divide-into-parts.ts';
import { type Journal, writeJournal } from './merge/journal.ts';
import { merge } from './merge/merge.ts';
import { countOutcomes, hasConflicts, writeConflicts } from './merge/report-outcomes.ts';
import type { PartRange } from './merge/revert-rows.ts';
import type { Recording } from './record/recording.ts';

/** The rows have changed since the plan, and the user has not chosen to skip conflicts. */
export class NewConflicts extends Permanent {}

export interface UndoContext {
  readonly primary: Primary;
  readonly own: OwnGtids;
  readonly recording: Recording;
  /** Returns the DDL since the first mistake that is neither a mistake nor part of this undo. */
  readonly findLaterDdl: () => Promise<readonly HistoryEntry[]>;
  /** The file in which the conflicting rows are kept for the user. */
  readonly conflictsFile: string;
}

const ALL: PartRange = { first: 1, last: 2 ** 31 - 1 };

export class Undo {
  readonly #context: UndoContext;
  readonly #definitions: Definitions;
  readonly #journal: Journal;
  /** The parts that no earlier run has committed. */
  #due = ALL;
  /** The number of parts, or undefined while all rows are to be committed at once. */
  #parts: number | undefined;
  /** The largest transaction that the group accepts, in bytes. */
  #limit = Number.POSITIVE_INFINITY;

  private constructor(context: UndoContext, definitions: Definitions, journal: Journal) {
    this.#context = context;
    this.#definitions = definitions;
    this.#journal = journal;
  }

  static async prepare(context: UndoContext): Promise<Undo> {
    const { primary, own, recording } = context;
    const laterDdl = await context.findLaterDdl();
    const definitions = new Definitions(recording, own);
    definitions.executed = await primary.executed();
    const targets = await primary.run((db) => findTargets(db, recording, definitions, laterDdl));
    const foreignKeys = await primary.run((db) => foreignKeysOf(db, recording, targets));
    return new Undo(context, definitions, await writeJournal(recording, targets, foreignKeys));
  }

  /** Merges without locks or writes. */
  async plan(): Promise<UndoPlan> {
    const { primary, own, conflictsFile } = this.#context;
    const { executed } = this.#definitions;
    const { workspace, steps, foreignKeys } = this.#journal;
    // A standalone member ignores its limit, but a standby of it has one.
    const limit = await primary.run((db) =>
      db.number('SELECT @@global.group_replication_transaction_size_limit'),
    );
    this.#limit = limit || Number.POSITIVE_INFINITY;
    const bytes = await workspace.db.number('SELECT SUM(bytes) FROM changes');
    const needsConsent = steps.flat().some(({ table }) => !table.isRecreated);
    if (own.hasBegun(executed, 'whole')) this.#due = { first: 2, last: 1 };
    else if (own.hasBegun(executed, 'parts') || bytes > this.#limit || !needsConsent) await this.#divide();
    // A child must not be put back under another row that has its parent's key. So if an earlier run may have
    // skipped parents, find out which of those in the committed parts are not as they were.
    const committed = { first: 1, last: own.lastPartIn(executed) };
    if (own.hasBegun(executed, 'skipping') && foreignKeys.length > 0)
      await primary.run((db) => merge(this.#journal, db, committed, false));
    await primary.run((db) => merge(this.#journal, db, this.#due, false));
    await writeConflicts(this.#journal, this.#due, conflictsFile);
    const result = await this.#result();
    const hasRows = result.tables.some(({ putBack, remove, change }) => putBack + remove + change > 0);
    const isSplit = hasRows && needsConsent && this.#parts !== undefined;
    return {
      ...result,
      hasWork: hasRows || !this.#definitions.isComplete,
      ...(isSplit && { split: { bytes, limit: this.#limit } }),
    };
  }

  /** Throws Permanent if the answer lacks a consent that the plan needs. */
  async apply(plan: UndoPlan, answer: UndoAnswer): Promise<UndoResult> {
    const { primary, recording, conflictsFile } = this.#context;
    if (hasConflicts(plan.tables) && !answer.skipsConflicts) throw new NewConflicts('the plan has conflicts');
    if (plan.split && !answer.splitsTransactions) throw new Permanent(NEEDS_SPLIT);
    // The user may have taken an hour to answer, so look again for what would have refused the plan.
    const laterDdl = await this.#context.findLaterDdl();
    await primary.run((db) => findTargets(db, recording, this.#definitions, laterDdl));
    const foreignKeys = await primary.run((db) => foreignKeysOf(db, recording, this.#journal.tables));
    if (JSON.stringify(foreignKeys) !== JSON.stringify(this.#journal.foreignKeys))
      throw new Permanent('a foreign key has changed since the plan was made. Run the same command again');
    await this.#definitions.run(primary, false);
    try {
      await this.#applyRows(answer);
    } finally {
      await writeConflicts(this.#journal, this.#due, conflictsFile);
    }
    await this.#definitions.run(primary, true);
    return this.#result();
  }

  async #applyRows(answer: UndoAnswer): Promise<void> {
    const { own, primary } = this.#context;
    if (this.#parts === undefined && this.#due === ALL)
      await this.#commit(own.gtid('whole', 1), ALL, answer).catch(async (error: unknown) => {
        // The size is only an estimate, so the group may still reject the transaction.
        if (serverError(error) !== ER_RUN_HOOK) throw error;
        // A primary that is leaving its group gives the same error, perhaps for a commit that the others
        // have.
        if (own.hasBegun(await primary.executed(), 'whole')) return;
        if (!answer.splitsTransactions) throw new Permanent(NEEDS_SPLIT);
        await this.#divide();
      });
    if (answer.skipsConflicts && (this.#parts ?? 0) > 1)
      await primary.once(own.gtid('skipping', 1), commitNothing);
    for (let part = this.#due.first; part <= (this.#parts ?? 0); part += 1) {
      this.#journal.workspace.say(`transaction ${part} of ${this.#parts}`);
      await this.#commit(own.gtid('parts', part), { first: part, last: part }, answer);
    }
  }

  #commit(gtid: string, parts: PartRange, { skipsConflicts }: UndoAnswer): Promise<void> {
    const journal = this.#journal;
    return this.#context.primary.transaction(gtid, async (db) => {
      const tables = await merge(journal, db, parts, true);
      if (!skipsConflicts && hasConflicts(await countOutcomes(journal, parts)))
        throw new NewConflicts('clients have changed some of the rows since the plan was made');
      for (const table of tables) await assertUnaltered(db, table);
      await sendRows(journal, db, tables);
      for (const table of tables) await assertMerged(journal.workspace, db, table);
      await assertNoOrphans(journal, db, tables);
    });
  }

  async #divide(): Promise<void> {
    const { workspace, tables } = this.#journal;
    const { own } = this.#context;
    const { executed } = this.#definitions;
    this.#parts = await divideIntoParts(this.#journal);
    own.division = `${await workspace.db.run(`SELECT COUNT(*), SUM(CRC32(CONCAT(${ID}, ' ', part))) FROM changes`)}`;
    this.#due = { ...ALL, first: own.lastPartIn(executed) + 1 };
    if (own.hasBegun(executed, 'parts') && this.#due.first === 1)
      throw new CannotUndo(
        'columns or keys have changed since an earlier run committed parts of this undo, so it is unknown which rows those had. If that run did not finish, revert the change of the tables and run the same command',
      );
    const [[table] = []] = await workspace.db.run(
      `SELECT MIN(tbl) FROM changes GROUP BY part HAVING SUM(bytes) > ${Math.min(this.#limit, Number.MAX_SAFE_INTEGER)}`,
    );
    const shape = table ? tables[Number(table)]?.shape : undefined;
    if (shape)
      throw new CannotUndo(
        `rows of ${shownTable(shape)} can only be reverted together, and exceed group_replication_transaction_size_limit`,
      );
  }

  async #result(): Promise<UndoResult> {
    const { primary, own, recording } = this.#context;
    const tables: TableCounts[] = await countOutcomes(this.#journal, this.#due);
    const unmet = recording.unmetExclusions.map(({ database: schema, table: name }) =>
      shownTable({ schema, name }),
    );
    return {
      tables,
      objects: this.#definitions.isComplete && this.#due.first > 1 ? [] : this.#definitions.descriptions,
      statements: [...recording.statements.toReversed(), ...this.#definitions.statementsForUser],
      notes: [
        ...this.#definitions.notes,
        ...unmet.map((name) => `${name} is excluded, but the transactions have not changed it.`),
        ...(this.#due.first > 1
          ? ['The counts and conflicts leave out what an earlier run has committed.']
          : []),
      ],
      committed: own.committedIn(await primary.executed()),
    };
  }
}

const NEEDS_SPLIT =
  'the rows do not fit one transaction of the group. To commit them in parts, pass --split-transactions';

/**
 * Tracks the hidden columns, which must not be sent, at the source's position in the binary log. The spec
 * alone is not enough. A transaction may be older than an edit that removed an exclusion, and DDL may have
 * given an excluded column a name that the spec does not list.
 */
import type { ColumnMask, Exclusions, HiddenRecord } from '../../api/source-record.ts';
import type { Transaction } from '../../mysql/binlog/gtid-event.ts';
import { contains, formatGtidSet, type GtidSet, has, parseGtidSet } from '../../mysql/gtid.ts';
import {
  beyond,
  combined,
  excludesTable,
  hides,
  maskOfAnyTable,
  maskOfTable,
  OPEN_MASK,
} from './column-mask.ts';
import { type Rename, reversed, type TableRef } from './renames.ts';
import { isUndoTable, isWorkingTable, originalsOf } from './working-tables.ts';

const keyOf = ({ database, table }: TableRef): string => `${database}.${table}`.toLowerCase();

/**
 * Returns the entry that collects the hidden names of all dropped tables of a database, under a name that no
 * table can have. `undo` may bring any of them back. One entry for each would let the record grow for ever.
 */
const droppedIn = ({ database }: TableRef): TableRef => ({ database, table: '' });

/** True if the exclusions `next` may allow a table or column that the exclusions `former` hide. */
function mayUncover(former: Exclusions, next: Exclusions): boolean {
  const lacksAny = (list: readonly string[], entries: readonly string[]): boolean =>
    entries.some((entry) => !list.includes(entry));
  const [allowed, nowAllowed] = [former.includeColumns, next.includeColumns];
  return (
    lacksAny(next.excludeTables, former.excludeTables) ||
    lacksAny(next.excludeColumns, former.excludeColumns) ||
    (allowed.length > 0 && (lacksAny(allowed, nowAllowed) || lacksAny(nowAllowed, allowed)))
  );
}

/** Decides which tables and columns are hidden in the rows of one transaction, or of a backfill. */
export class ColumnRules {
  readonly #exclusions: readonly Exclusions[];
  readonly #renamed: ReadonlyMap<string, ColumnMask>;

  constructor(exclusions: readonly Exclusions[], renamed: ReadonlyMap<string, ColumnMask>) {
    this.#exclusions = exclusions;
    this.#renamed = renamed;
  }

  hidesTable({ database, table }: TableRef): boolean {
    return this.#exclusions.some((one) => excludesTable(one, database, table));
  }

  /** Returns the columns that the exclusions leave out of a table's events. */
  maskOf({ database, table }: TableRef): ColumnMask {
    return combined(...this.#exclusions.map((one) => maskOfTable(one, database, table)));
  }

  /** Returns those of a table's columns that would be sent, but may hold values of a hidden column. */
  exposedAmong(table: TableRef, columns: readonly string[]): string[] {
    const [renamed = OPEN_MASK, mask] = [this.#renamed.get(keyOf(table)), this.maskOf(table)];
    return columns.filter((column) => hides(renamed, column) && !hides(mask, column));
  }
}

export class HiddenColumns {
  readonly #record: HiddenRecord;
  readonly #renamed: ReadonlyMap<string, ColumnMask>;
  readonly #formerUntil: readonly GtidSet[];
  /**
   * Caches the result of `rulesFor`. The key has a digit for each earlier set of exclusions, which is 1 if
   * that set applies. Equal rules must be the same object, because `RowDecoder` compares them by identity.
   */
  readonly #rules = new Map<string, ColumnRules>();

  constructor(record: HiddenRecord) {
    this.#record = record;
    this.#renamed = new Map(Object.entries(record.renamed ?? {}));
    this.#formerUntil = (record.former ?? []).map(({ until }) => parseGtidSet(until));
  }

  /**
   * Returns a copy with the exclusions of the current spec. If those may hide less than the previous ones,
   * the previous ones still apply to `executed`, the transactions committed before the source saw the edit.
   */
  under({ excludeTables, excludeColumns, includeColumns }: Exclusions, executed: GtidSet): HiddenColumns {
    const { exclusions: last, former = [] } = this.#record;
    const exclusions = { excludeTables, excludeColumns, includeColumns };
    const more = mayUncover(last, exclusions) ? [{ ...last, until: formatGtidSet(executed) }] : [];
    return this.#with({ ...this.#record, exclusions, former: [...former, ...more] }, this.#renamed);
  }

  /**
   * Returns the rules for a transaction's rows. Without a transaction, it returns the current rules, which
   * apply to the rows that a backfill selects.
   */
  rulesFor(transaction?: Transaction): ColumnRules {
    let key = '';
    for (const until of this.#formerUntil)
      key += Number(transaction !== undefined && has(until, transaction.source, transaction.number));
    const known = this.#rules.get(key);
    if (known) return known;
    const former = (this.#record.former ?? []).filter((_, at) => key[at] === '1');
    const rules = new ColumnRules([this.#record.exclusions, ...former], this.#renamed);
    this.#rules.set(key, rules);
    return rules;
  }

  /** True if these exclusions may hide something that those of `other` do not. */
  hidesMoreThan(other: HiddenColumns): boolean {
    return mayUncover(this.#record.exclusions, other.#record.exclusions);
  }

  /**
   * Returns a copy that also hides the new names that these renames give to hidden columns, or this object if
   * nothing changes. The old names stay hidden, so it is safe to apply a statement again after a restart.
   */
  following(renames: readonly Rename[], transaction?: Transaction): HiddenColumns {
    const rules = this.rulesFor(transaction);
    const renamed = new Map(this.#renamed);
    // An online schema change alters a working copy, and then gives it the original's name.
    const withOriginals = (ref: TableRef): TableRef[] => [
      ref,
      ...originalsOf(ref.table).map((table) => ({ ...ref, table })),
    ];
    const recordedFor = (ref: TableRef): ColumnMask => renamed.get(keyOf(ref)) ?? OPEN_MASK;
    const hiddenIn = (ref: TableRef): ColumnMask =>
      combined(
        ...withOriginals(ref).flatMap((one) => [rules.maskOf(one), recordedFor(one)]),
        isUndoTable(ref.table) ? recordedFor(droppedIn(ref)) : OPEN_MASK,
      );
    const hide = (mask: ColumnMask, ...tables: TableRef[]): void => {
      for (const table of tables) renamed.set(keyOf(table), combined(recordedFor(table), mask));
    };
    const forget = (ref: TableRef): void => {
      if (!isWorkingTable(ref.table)) hide(recordedFor(ref), droppedIn(ref));
      renamed.delete(keyOf(ref));
    };
    for (const rename of renames)
      if (rename.of === 'columns') {
        const mask = hiddenIn(rename.table);
        const excluded = rename.columns
          .filter(({ from }) => hides(mask, from))
          .map(({ to }) => to.toLowerCase());
        hide({ excluded }, ...withOriginals(rename.table));
      } else if (rename.of === 'table' || rename.of === 'copy') hide(hiddenIn(rename.from), rename.to);
      else if (rename.of === 'selected')
        hide(maskOfAnyTable(this.#record.exclusions, rename.isSent), rename.to);
      else if (this.#mayForget(rename.table, transaction)) forget(rename.table);
    return this.#with(this.#record, renamed);
  }

  /**
   * Returns a copy that also hides the names that today's hidden columns had before these renames. `renames`
   * must be all renames between the source's position and the GTID set `executed`.
   */
  withEarlierNames(renames: readonly Rename[], executed: GtidSet): HiddenColumns {
    const next = this.following(reversed(renames));
    return next === this
      ? this
      : next.#with({ ...next.#record, keptUntil: formatGtidSet(executed) }, next.#renamed);
  }

  /**
   * True if a DROP TABLE may discard what is known about the table's renamed columns. That is kept if the
   * spec hides columns of this table, unless it is a working table, because `undo` can bring it back. It is
   * also kept for a DROP in the part of the log that `withEarlierNames` has covered, because the entry may be
   * about a later table of that name.
   */
  #mayForget({ database, table }: TableRef, transaction: Transaction | undefined): boolean {
    const { exclusions, keptUntil = '' } = this.#record;
    const isEarlier = transaction && has(parseGtidSet(keptUntil), transaction.source, transaction.number);
    return (
      !isEarlier && (isWorkingTable(table) || !beyond(maskOfTable(exclusions, database, table), OPEN_MASK))
    );
  }

  /**
   * Returns a copy that no longer hides a table's renamed columns, for when the user allows them to be sent.
   */
  releasing(table: TableRef): HiddenColumns {
    return this.#with(this.#record, new Map([...this.#renamed].filter(([key]) => key !== keyOf(table))));
  }

  /**
   * Returns the record to save in the position, without the parts that apply only to the transactions `done`.
   */
  recordAt(done: GtidSet): HiddenRecord {
    const { exclusions, renamed, keptUntil } = this.#record;
    const former = this.#record.former?.filter((_, at) => !contains(done, this.#formerUntil[at] ?? done));
    return {
      exclusions,
      ...(former?.length && { former }),
      ...(renamed && { renamed }),
      ...(!contains(done, parseGtidSet(keptUntil ?? '')) && { keptUntil }),
    };
  }

  /**
   * Returns the HiddenColumns for this record and `renamed`, or this object if they are the same. Columns
   * that the spec hides anyway are dropped from `renamed`.
   */
  #with(
    { exclusions, former, keptUntil }: HiddenRecord,
    renamed: ReadonlyMap<string, ColumnMask>,
  ): HiddenColumns {
    const rest = [...renamed].flatMap(([key, mask]) => {
      const at = key.indexOf('.');
      const own = beyond(mask, maskOfTable(exclusions, key.slice(0, at), key.slice(at + 1)));
      return own ? [[key, own] as const] : [];
    });
    const record = {
      exclusions,
      ...(former?.length && { former }),
      ...(rest.length > 0 && { renamed: Object.fromEntries(rest) }),
      ...(keptUntil && { keptUntil }),
    };
    return JSON.stringify(record) === JSON.stringify(this.#record) ? this : new HiddenColumns(record);
  }
}
